package dev.balsa.codec;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;

/**
 * Recognizes Kotlin's data classes and objects by the members that its compiler generates.
 * Jackson's Kotlin module would require kotlin-reflect, and the encoding would then depend on the
 * class path of each member.
 */
final class KotlinClasses {
  private KotlinClasses() {}

  static boolean isKotlin(Class<?> type) {
    return Stream.of(type.getDeclaredAnnotations())
        .anyMatch(each -> each.annotationType().getName().equals("kotlin.Metadata"));
  }

  /**
   * Returns the fields that the primary constructor of a data class declares, or an empty list for
   * any other class. They precede the other fields, and each has a {@code componentN} method.
   */
  static List<Field> components(Class<?> type) {
    if (!isKotlin(type) || type.isRecord() || countMethods(type, "copy.*\\$default") == 0) {
      return List.of();
    }
    return Stream.of(type.getDeclaredFields())
        .filter(field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
        .limit(countMethods(type, "component\\d+([-$].*)?"))
        .toList();
  }

  /** Returns whether a constructor is the primary constructor of a data class. */
  static boolean isPrimary(Constructor<?> constructor) {
    Object[] types =
        components(constructor.getDeclaringClass()).stream().map(Field::getType).toArray();
    return types.length > 0 && Arrays.equals(types, constructor.getParameterTypes());
  }

  private static long countMethods(Class<?> type, String pattern) {
    return Stream.of(type.getDeclaredMethods())
        .filter(method -> !method.isBridge())
        .map(Method::getName)
        .filter(name -> name.matches(pattern))
        .count();
  }

  /** Reads an {@code object} as its only instance, which {@code when} compares by identity. */
  static final class Singletons extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public BeanDeserializerBuilder updateBuilder(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        BeanDeserializerBuilder builder) {
      Class<?> type = bean.getBeanClass();
      for (Field field : type.getFields()) {
        // A constant of a companion object has the same form, but its class may have state.
        if (isKotlin(type)
            && field.getName().equals("INSTANCE")
            && field.getType() == type
            && !builder.getProperties().hasNext()) {
          builder.setValueInstantiator(new Singleton(field));
        }
      }
      return builder;
    }
  }

  private static final class Singleton extends ValueInstantiator.Base {
    private final Object instance;

    Singleton(Field field) {
      super(field.getType());
      try {
        field.setAccessible(true);
        instance = field.get(null);
      } catch (IllegalAccessException e) {
        throw new IllegalArgumentException("cannot read " + field, e);
      }
    }

    @Override
    public boolean canCreateUsingDefault() {
      return true;
    }

    @Override
    public Object createUsingDefault(DeserializationContext context) {
      return instance;
    }
  }
}
