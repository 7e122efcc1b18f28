package dev.balsa.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test that gets a {@link SeedRun}, which plays a cluster under faults once for each seed. {@code
 * -Dbalsa.seed=4711} plays one seed only.
 */
@Test
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SeedRunExtension.class)
public @interface SeedTest {
  /** How many seeds are played, from 1. */
  int seeds() default 100;

  /** The number of members, 1 to {@value TestCluster#MEMBERS_MAX}. */
  int members() default 3;
}
