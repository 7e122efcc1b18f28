package dev.balsa.internal.machine;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/** Derives the schema of a command type that the JSON codec supports. Not thread-safe. */
final class CommandSchemas {
  private record Property(JavaType type, boolean isRequired) {}

  private final TypeFactory types = TypeFactory.createDefaultInstance();
  private final Map<JavaType, Integer> positions = new HashMap<>();
  private final Map<Integer, Shape> shapes = new TreeMap<>();

  private CommandSchemas() {}

  static CommandSchema of(Type commandType) {
    CommandSchemas schemas = new CommandSchemas();
    if (commandType != byte[].class) {
      schemas.position(schemas.types.constructType(commandType));
    }
    return new CommandSchema(List.copyOf(schemas.shapes.values()));
  }

  private int position(JavaType type) {
    if (type.isReferenceType()) {
      return position(type.getContentType());
    }
    Integer known = positions.get(type);
    if (known != null) {
      return known;
    }
    int position = positions.size();
    positions.put(type, position);
    shapes.put(position, shape(type));
    return position;
  }

  private Shape shape(JavaType type) {
    Class<?> raw = type.getRawClass();
    if (isCustomized(raw)) {
      Set<String> structure = new TreeSet<>();
      describe(type, structure, new HashSet<>());
      return new Shape.Opaque(structure);
    }
    if (raw == byte[].class || raw == char[].class) {
      return new Shape.Scalar(raw.getName());
    }
    if (type.isMapLikeType()) {
      return new Shape.Dictionary(position(type.getKeyType()), position(type.getContentType()));
    }
    if (type.getContentType() != null) {
      return new Shape.Sequence(position(type.getContentType()));
    }
    if (isPlatformClass(raw)) {
      return new Shape.Scalar(raw.getName());
    }
    if (raw.isEnum()) {
      return new Shape.Choice(constants(raw));
    }
    Map<String, Integer> members = new TreeMap<>();
    Set<String> required = new TreeSet<>();
    members(type)
        .forEach((name, property) -> {
          members.put(name, position(property.type()));
          if (property.isRequired()) {
            required.add(name);
          }
        });
    return isUnion(raw) ? new Shape.Union(members) : new Shape.Struct(members, required);
  }

  private static Set<String> constants(Class<?> type) {
    Set<String> names = new TreeSet<>();
    for (Field field : type.getDeclaredFields()) {
      if (field.isEnumConstant()) {
        names.add(jsonName(field));
      }
    }
    return names;
  }

  private static String jsonName(Field field) {
    JsonProperty renamed = field.getAnnotation(JsonProperty.class);
    return renamed == null || renamed.value().isEmpty() ? field.getName() : renamed.value();
  }

  private static String jsonName(Class<?> type) {
    JsonTypeName renamed = type.getDeclaredAnnotation(JsonTypeName.class);
    return renamed == null || renamed.value().isEmpty() ? type.getSimpleName() : renamed.value();
  }

  /** Returns the classes of a sealed interface or the properties of a class, ordered by name. */
  private Map<String, Property> members(JavaType type) {
    Map<String, Property> members = new TreeMap<>();
    if (isUnion(type.getRawClass())) {
      permitted(type.getRawClass())
          .forEach(each ->
              members.put(
                  jsonName(each), new Property(types.constructSpecializedType(type, each), false)));
      return members;
    }
    for (JavaType each = type; !isPlatformClass(each.getRawClass()); each = each.getSuperClass()) {
      for (Field field : each.getRawClass().getDeclaredFields()) {
        if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
            && !field.isAnnotationPresent(JsonIgnore.class)) {
          members.putIfAbsent(
              jsonName(field),
              new Property(
                  types.resolveMemberType(field.getGenericType(), each.getBindings()),
                  type.isRecordType() && field.getType() != Optional.class));
        }
      }
    }
    return members;
  }

  private static boolean isUnion(Class<?> type) {
    return type.isSealed() && Modifier.isAbstract(type.getModifiers()) && !type.isEnum();
  }

  private static Stream<Class<?>> permitted(Class<?> type) {
    return isUnion(type)
        ? Stream.of(type.getPermittedSubclasses()).flatMap(CommandSchemas::permitted)
        : Stream.of(type);
  }

  /** Returns whether the JSON of a class may differ from what its fields suggest. */
  private static boolean isCustomized(Class<?> type) {
    if (isPlatformClass(type) || type.isArray()) {
      return false;
    }
    boolean isBean = !type.isRecord() && !type.isEnum() && !isUnion(type);
    // Reflection does not reveal which properties of a Kotlin class may be missing.
    boolean isKotlin =
        Stream.of(type.getDeclaredAnnotations())
            .anyMatch(each -> each.annotationType().getName().equals("kotlin.Metadata"));
    return (isBean && isKotlin)
        || (isBean
            && Stream.of(type.getDeclaredConstructors())
                .noneMatch(each -> each.getParameterCount() == 0))
        || annotations(type).stream()
            .anyMatch(
                each -> isBean || !(each instanceof JsonProperty || each instanceof JsonIgnore));
  }

  private static List<Annotation> annotations(Class<?> type) {
    List<AnnotatedElement> elements = new ArrayList<>();
    for (Class<?> each = type;
        each != null && !isPlatformClass(each);
        each = each.getSuperclass()) {
      elements.add(each);
      elements.addAll(List.of(each.getInterfaces()));
      elements.addAll(List.of(each.getDeclaredFields()));
      elements.addAll(List.of(each.getDeclaredMethods()));
      elements.addAll(List.of(each.getDeclaredConstructors()));
    }
    return elements.stream()
        .flatMap(element -> Stream.of(element.getAnnotations()))
        .filter(each -> each.annotationType().isAnnotationPresent(JacksonAnnotation.class))
        .filter(each -> !(each instanceof JsonTypeName))
        .toList();
  }

  /** Adds a line for each property, constant and annotation that is reachable from a type. */
  private void describe(JavaType type, Set<String> lines, Set<JavaType> visited) {
    if (!visited.add(type)) {
      return;
    }
    Class<?> raw = type.getRawClass();
    if (type.getKeyType() != null) {
      describe(type.getKeyType(), lines, visited);
    }
    if (type.getContentType() != null) {
      describe(type.getContentType(), lines, visited);
    } else if (!isPlatformClass(raw)) {
      String prefix = label(type) + " ";
      // Only the type of an annotation is recorded, because its text varies between JDK versions.
      annotations(raw).forEach(each -> lines.add(prefix + "@" + each.annotationType().getName()));
      constants(raw).forEach(constant -> lines.add(prefix + constant));
      members(type)
          .forEach((name, property) -> {
            lines.add(prefix + name + " " + label(property.type()));
            describe(property.type(), lines, visited);
          });
    }
  }

  /** Returns the qualified name of a type, which a rename with {@link JsonTypeName} preserves. */
  private static String label(JavaType type) {
    if (type.isArrayType()) {
      return label(type.getContentType()) + "[]";
    }
    Class<?> raw = type.getRawClass();
    List<String> arguments =
        type.getBindings().getTypeParameters().stream().map(CommandSchemas::label).toList();
    return raw.getName().substring(0, raw.getName().lastIndexOf(raw.getSimpleName()))
        + jsonName(raw)
        + (arguments.isEmpty() ? "" : arguments);
  }

  private static boolean isPlatformClass(Class<?> type) {
    return type.isPrimitive() || type.getName().startsWith("java.");
  }
}
