package dev.balsa.codec;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.balsa.core.Bytes;
import dev.balsa.internal.values.Immutable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/**
 * Collects the classes that are reachable from a type, and rejects unsupported ones when a codec is
 * created rather than when a value is first written. Not thread-safe.
 */
final class DeclaredTypes {
  /**
   * The supported JDK classes besides collections and {@link Immutable#isScalar}. Jackson supports
   * more, but reading some of them loads classes or resolves host names.
   */
  private static final Set<Class<?>> SCALARS = Set.of(Object.class, Date.class, Currency.class);

  private final TypeFactory types;
  private final Set<JavaType> visited = new HashSet<>();

  private DeclaredTypes(TypeFactory types) {
    this.types = types;
  }

  /**
   * Returns the classes that are reachable from a type.
   *
   * @throws IllegalArgumentException if one of them is not supported
   */
  static Set<Class<?>> of(Type type, TypeFactory types) {
    rejectTypeVariables(type);
    DeclaredTypes declared = new DeclaredTypes(types);
    declared.visit(types.constructType(type));
    return declared.visited.stream().map(JavaType::getRawClass).collect(Collectors.toSet());
  }

  private static void rejectTypeVariables(Type type) {
    if (type instanceof TypeVariable) {
      throw unsupported(type, "it is a type variable; declare concrete type arguments");
    }
    if (type instanceof GenericArrayType array) {
      rejectTypeVariables(array.getGenericComponentType());
    }
    if (type instanceof ParameterizedType generic) {
      for (Type argument : generic.getActualTypeArguments()) {
        rejectTypeVariables(argument);
      }
    }
  }

  private void visit(JavaType type) {
    Class<?> raw = type.getRawClass();
    if (!visited.add(type) || isScalar(raw)) {
      return;
    }
    if (type.isMapLikeType()) {
      visitKey(type.getKeyType());
    }
    if (type.getContentType() != null) {
      visit(type.getContentType());
    } else if (isPlatformClass(raw) || raw == Bytes.class) {
      throw unsupported(raw, "see Codec.json for the supported types, or use Codec.of");
    } else if (SealedTypes.isUnion(raw)) {
      visitPermitted(type);
    } else if (type.isAbstract()) {
      throw unsupported(raw, "it is abstract; use a sealed interface");
    } else {
      visitFields(type);
    }
  }

  private void visitKey(JavaType key) {
    Class<?> raw = key.getRawClass();
    if (raw != Object.class && !(isScalar(raw) && key.isTypeOrSubTypeOf(Comparable.class))) {
      throw unsupported(raw, "a map key must be a string, number, enum, UUID, date or time");
    }
    visit(key);
  }

  private void visitPermitted(JavaType type) {
    Map<String, Class<?>> byName = new HashMap<>();
    for (Class<?> each : SealedTypes.permitted(type.getRawClass())) {
      Class<?> other = byName.put(SealedTypes.name(each), each);
      if (other != null && other != each) {
        throw unsupported(
            type.getRawClass(),
            other.getName()
                + " and "
                + each.getName()
                + " have the same name; change one with @JsonTypeName");
      }
      visit(types.constructSpecializedType(type, each));
    }
  }

  private void visitFields(JavaType type) {
    openToJackson(type.getRawClass());
    for (Field field : type.getRawClass().getDeclaredFields()) {
      if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
          && !field.isAnnotationPresent(JsonIgnore.class)) {
        visit(types.resolveMemberType(field.getGenericType(), type.getBindings()));
      }
    }
    if (!isPlatformClass(type.getSuperClass().getRawClass())) {
      visitFields(type.getSuperClass());
    }
  }

  /** Lets an application open its package to Balsa without naming Balsa's dependencies. */
  private static void openToJackson(Class<?> type) {
    Module module = type.getModule();
    Module jackson = JavaType.class.getModule();
    String name = type.getPackageName();
    boolean isPublicRecord = type.isRecord() && Modifier.isPublic(type.getModifiers());
    if (module.isOpen(name, jackson) || (isPublicRecord && module.isExported(name, jackson))) {
      return;
    }
    if (!module.isOpen(name, DeclaredTypes.class.getModule())) {
      throw unsupported(type, "add \"opens " + name + " to dev.balsa;\" to its module-info.java");
    }
    module.addOpens(name, jackson);
  }

  private static boolean isScalar(Class<?> type) {
    return Immutable.isScalar(type) || SCALARS.contains(type);
  }

  private static boolean isPlatformClass(Class<?> type) {
    return type.getName().startsWith("java.") || type.getName().startsWith("javax.");
  }

  private static IllegalArgumentException unsupported(Type type, String reason) {
    return new IllegalArgumentException(
        "cannot encode " + type.getTypeName() + " as JSON: " + reason);
  }
}
