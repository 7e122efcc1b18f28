package dev.balsa.codec;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.jsontype.NamedType;

/**
 * Makes Jackson write a value of a sealed interface as {@code {"Name":value}}. No other type is
 * polymorphic, whatever its annotations, so input can select only a permitted class.
 */
class SealedTypes extends JacksonAnnotationIntrospector {
  private static final long serialVersionUID = 1;

  private static final JsonTypeInfo.Value BY_NAME =
      JsonTypeInfo.Value.construct(
          JsonTypeInfo.Id.NAME, JsonTypeInfo.As.WRAPPER_OBJECT, null, null, false, true);

  @Override
  public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(
      MapperConfig<?> config, Annotated annotated) {
    return annotated instanceof AnnotatedClass && isUnion(annotated.getRawType()) ? BY_NAME : null;
  }

  @Override
  public List<NamedType> findSubtypes(MapperConfig<?> config, Annotated annotated) {
    return annotated instanceof AnnotatedClass && isUnion(annotated.getRawType())
        ? permitted(annotated.getRawType()).stream()
            .map(type -> new NamedType(type, name(type)))
            .toList()
        : List.of();
  }

  /** Returns the name under which a permitted class is stored. It is never inherited. */
  static String name(Class<?> type) {
    JsonTypeName named = type.getDeclaredAnnotation(JsonTypeName.class);
    return named == null || named.value().isEmpty() ? type.getSimpleName() : named.value();
  }

  /** Returns whether a type is a sealed interface, or a sealed class of Kotlin. */
  static boolean isUnion(Class<?> type) {
    return type.isSealed()
        && (type.isInterface() || (KotlinClasses.isKotlin(type) && !type.isEnum()));
  }

  /** Returns the classes that a sealed interface permits, directly or through sealed interfaces. */
  static List<Class<?>> permitted(Class<?> type) {
    List<Class<?>> classes = new ArrayList<>();
    for (Class<?> each : type.getPermittedSubclasses()) {
      classes.addAll(isUnion(each) ? permitted(each) : List.of(each));
    }
    return classes;
  }
}
