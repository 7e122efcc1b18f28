package dev.balsa.internal.values;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Recognizes decoded values that can be shared, because no caller can change them. Thread-safe. */
public final class Immutable {
  private static final Set<Class<?>> SCALARS =
      Set.of(
          String.class,
          Boolean.class,
          Character.class,
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          Float.class,
          Double.class,
          BigInteger.class,
          BigDecimal.class,
          UUID.class,
          URI.class);

  /** Holds only the JDK's objects, so it keeps no class loader from being collected. */
  private static final ClassValue<Boolean> CLASSES =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return isImmutable(type, new HashSet<>());
        }
      };

  private Immutable() {}

  /** Returns true for scalars, enums, times, and records that are declared to hold only those. */
  public static boolean is(Object value) {
    return CLASSES.get(
        value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass());
  }

  /** Returns whether a type is primitive, an enum, a time, or another of the JDK's plain values. */
  public static boolean isScalar(Class<?> type) {
    return type.isPrimitive()
        || type.isEnum()
        || SCALARS.contains(type)
        || (!type.isArray() && type.getPackageName().equals("java.time"));
  }

  private static boolean isImmutable(Type declared, Set<Class<?>> seen) {
    if (declared instanceof ParameterizedType generic && generic.getRawType() == Optional.class) {
      return isImmutable(generic.getActualTypeArguments()[0], seen);
    }
    if (!(declared instanceof Class<?> type) || type.isArray()) {
      return false;
    }
    if (isScalar(type) || !seen.add(type)) {
      return true;
    }
    if (type.isRecord()) {
      return Arrays.stream(type.getRecordComponents())
          .map(RecordComponent::getGenericType)
          .allMatch(component -> isImmutable(component, seen));
    }
    return type.isInterface()
        && type.isSealed()
        && Arrays.stream(type.getPermittedSubclasses()).allMatch(each -> isImmutable(each, seen));
  }
}
