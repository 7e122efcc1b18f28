/** The locks of Spring Integration, kept by an embedded member. */
@NullMarked
package dev.balsa.spring;

import org.jspecify.annotations.NullMarked;
