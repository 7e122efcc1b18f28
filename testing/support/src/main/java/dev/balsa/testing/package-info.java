/**
 * Tier annotations and fixtures shared by Balsa's own tests. A test without a tier annotation
 * belongs to the quick tier. {@code CONTRIBUTING.md} describes the tiers.
 */
@NullMarked
package dev.balsa.testing;

import org.jspecify.annotations.NullMarked;
