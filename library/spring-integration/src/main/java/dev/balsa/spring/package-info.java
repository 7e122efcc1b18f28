/** Provides a Spring Integration lock registry on a member or a client. */
@NullMarked
package dev.balsa.spring;

import org.jspecify.annotations.NullMarked;
