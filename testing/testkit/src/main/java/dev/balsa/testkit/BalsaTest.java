package dev.balsa.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives the tests of a class a {@link TestCluster} as a parameter, each test another one.
 *
 * <p>On a method it replaces that of the class.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(TestClusterExtension.class)
public @interface BalsaTest {
  /** The number of members, 1 to {@value TestCluster#MEMBERS_MAX}. */
  int members() default 3;

  /** All chance comes from it: the same seed is the same run. */
  long seed() default 1;
}
