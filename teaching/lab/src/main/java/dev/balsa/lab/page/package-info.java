/**
 * Merges the events of a cluster's members in chronological order, for the browser page and for
 * recordings.
 */
@NullMarked
package dev.balsa.lab.page;

import org.jspecify.annotations.NullMarked;
