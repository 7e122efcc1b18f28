package dev.balsa.internal.machine;

import java.util.Map;
import java.util.Set;

/**
 * The JSON values that one Java type accepts. Shapes refer to each other by their positions in a
 * {@link CommandSchema}, because types may be recursive. Members exchange shapes as JSON, so the
 * names of these records and their components must not change.
 */
sealed interface Shape {
  /** A JDK type that is written as one token, or {@code Object}. */
  record Scalar(String className) implements Shape {}

  /** An enum. */
  record Choice(Set<String> constants) implements Shape {}

  /** An array or a collection. */
  record Sequence(int element) implements Shape {}

  /** A map. */
  record Dictionary(int key, int value) implements Shape {}

  /** A record or a bean. */
  record Struct(Map<String, Integer> properties, Set<String> required) implements Shape {}

  /** A sealed interface. */
  record Union(Map<String, Integer> classes) implements Shape {}

  /**
   * A type whose JSON is customized, so that only an identical type is known to accept it.
   *
   * @param structure the fields, constants and annotations of the type and of all that it contains
   */
  record Opaque(Set<String> structure) implements Shape {}
}
