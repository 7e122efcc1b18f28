package dev.balsa.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Runs a {@link FaultsTest} in the quick tier as well, where it uses {@link Effort} to check a
 * small sample. Tests without a tier annotation do not need this annotation.
 */
@Tag("quick")
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface QuickTest {}
