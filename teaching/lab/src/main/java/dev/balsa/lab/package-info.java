/**
 * Experiments for people: scenarios that break a running cluster on purpose, and the transcripts
 * that describe the results.
 */
@NullMarked
package dev.balsa.lab;

import org.jspecify.annotations.NullMarked;
