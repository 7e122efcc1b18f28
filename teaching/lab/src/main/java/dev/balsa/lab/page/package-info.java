/**
 * The events of a cluster's members, merged into one order: for the page in a browser, and for
 * recordings.
 */
@NullMarked
package dev.balsa.lab.page;

import org.jspecify.annotations.NullMarked;
