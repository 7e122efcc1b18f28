/** A Spring Integration lock registry backed by an embedded member. */
@NullMarked
package dev.balsa.spring;

import org.jspecify.annotations.NullMarked;
