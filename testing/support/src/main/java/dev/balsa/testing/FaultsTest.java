package dev.balsa.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Assigns a test class or method to the faults tier ({@code -Pfaults}): deterministic tests that
 * need a lot of CPU time, such as simulator seeds and crash points.
 */
@Tag("faults")
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface FaultsTest {}
