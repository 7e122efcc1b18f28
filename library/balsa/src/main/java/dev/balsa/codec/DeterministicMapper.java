package dev.balsa.codec;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.time.Month;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.PotentialCreator;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;
import tools.jackson.databind.type.LogicalType;

/**
 * The Jackson configuration of {@link JsonCodec}. Members compare encoded bytes, so the output must
 * not depend on the process or on the Jackson version; {@code GoldenBytesTest} checks it.
 */
final class DeterministicMapper {
  private static final int DEPTH_MAX = 500;
  private static final int NUMBER_DIGITS_MAX = 1_000;

  /** The mapper for the types that live at least as long as Balsa's own classes. */
  static final JsonMapper INSTANCE = create();

  /** A mapper caches the types that it has seen, so it must be unloaded together with them. */
  private static final ClassValue<JsonMapper> OF_APPLICATION_CLASS =
      new ClassValue<>() {
        @Override
        protected JsonMapper computeValue(Class<?> type) {
          return create();
        }
      };

  private DeterministicMapper() {}

  /** Returns a mapper that keeps no class of the given type from being unloaded. */
  static JsonMapper of(Type type) {
    Class<?> youngest = youngest(type, DeterministicMapper.class);
    return youngest == DeterministicMapper.class ? INSTANCE : OF_APPLICATION_CLASS.get(youngest);
  }

  /** Returns the class in a type whose loader is furthest from the root, or else the given one. */
  private static Class<?> youngest(Type type, Class<?> found) {
    if (type instanceof Class<?> raw) {
      ClassLoader ancestor = found.getClassLoader();
      while (ancestor != null && !ancestor.equals(raw.getClassLoader())) {
        ancestor = ancestor.getParent();
      }
      return Objects.equals(ancestor, raw.getClassLoader()) ? found : raw;
    }
    List<Type> parts = new ArrayList<>();
    switch (type) {
      case ParameterizedType generic -> {
        parts.add(generic.getRawType());
        parts.addAll(List.of(generic.getActualTypeArguments()));
      }
      case GenericArrayType array -> parts.add(array.getGenericComponentType());
      case WildcardType wildcard -> parts.addAll(List.of(wildcard.getUpperBounds()));
      default -> {}
    }
    Class<?> youngest = found;
    for (Type part : parts) {
      youngest = youngest(part, youngest);
    }
    return youngest;
  }

  private static JsonMapper create() {
    return JsonMapper.builder(factory())
        .annotationIntrospector(new Introspector())
        .addModule(
            new SimpleModule()
                .setSerializerModifier(new StableOrder())
                .setDeserializerModifier(new KotlinClasses.Singletons())
                // Like every other enum, rather than as a number.
                .addSerializer(Month.class, ToStringSerializer.instance)
                .addAbstractTypeMapping(Set.class, LinkedHashSet.class))
        // State is in fields. A getter may compute a property that cannot be read back.
        .changeDefaultVisibility(visibility ->
            visibility
                .withVisibility(PropertyAccessor.FIELD, Visibility.ANY)
                .withVisibility(PropertyAccessor.GETTER, Visibility.NONE)
                .withVisibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
                .withVisibility(PropertyAccessor.SETTER, Visibility.NONE))
        .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
        .withConfigOverride(
            Optional.class,
            optional ->
                optional.setIncludeAsProperty(
                    JsonInclude.Value.construct(
                        JsonInclude.Include.NON_ABSENT, JsonInclude.Include.USE_DEFAULTS)))
        .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING, EnumFeature.READ_ENUMS_USING_TO_STRING)
        .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
        .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
        // Reject input that Jackson would otherwise ignore or convert.
        .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
        .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
        .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
        .withCoercionConfig(
            LogicalType.Textual,
            text ->
                text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                    .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                    .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
        .withCoercionConfig(
            LogicalType.Float,
            number -> number.setCoercion(CoercionInputShape.Integer, CoercionAction.TryConvert))
        .build();
  }

  private static JsonFactory factory() {
    return JsonFactory.builder()
        .streamReadConstraints(
            StreamReadConstraints.builder()
                .maxNestingDepth(DEPTH_MAX)
                .maxNumberLength(NUMBER_DIGITS_MAX)
                // The input is already in memory, and the store limits its size.
                .maxNameLength(Integer.MAX_VALUE)
                .maxStringLength(Integer.MAX_VALUE)
                .build())
        .streamWriteConstraints(StreamWriteConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
        // Any string can become a map key. The shared table of names would retain long keys, and
        // rejects a document in which too many keys have the same hash.
        .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .disable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
        .disable(JsonWriteFeature.WRITE_NAN_AS_STRINGS, JsonWriteFeature.ESCAPE_FORWARD_SLASHES)
        .build();
  }

  private static final class Introspector extends SealedTypes {
    private static final long serialVersionUID = 1;

    /**
     * Requires every constructor parameter that is not an {@link Optional}. A data class receives
     * null for a missing object, which its constructor rejects unless the type is nullable.
     */
    @Override
    public @Nullable Boolean hasRequiredMarker(MapperConfig<?> config, AnnotatedMember member) {
      return (member instanceof AnnotatedParameter parameter
              && member.getRawType() != Optional.class
              && (member.getRawType().isPrimitive() || !isPrimary(parameter.getOwner())))
          ? Boolean.TRUE
          : super.hasRequiredMarker(config, member);
    }

    @Override
    public @Nullable PotentialCreator findPreferredCreator(
        MapperConfig<?> config,
        AnnotatedClass type,
        List<PotentialCreator> constructors,
        List<PotentialCreator> factories,
        Optional<PotentialCreator> withoutParameters) {
      return constructors.stream()
          .filter(each -> isPrimary(each.creator()))
          .findAny()
          .map(primary -> primary.overrideMode(JsonCreator.Mode.PROPERTIES))
          .orElse(null);
    }

    @Override
    public @Nullable String findImplicitPropertyName(
        MapperConfig<?> config, AnnotatedMember member) {
      return member instanceof AnnotatedParameter parameter && isPrimary(parameter.getOwner())
          ? KotlinClasses.components(member.getDeclaringClass()).get(parameter.getIndex()).getName()
          : super.findImplicitPropertyName(config, member);
    }

    /** Omits null from a data class, so that a version without the property can read the value. */
    @Override
    public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated member) {
      JsonInclude.Value annotated = super.findPropertyInclusion(config, member);
      return member.getAnnotated() instanceof Field field
              && KotlinClasses.components(field.getDeclaringClass()).contains(field)
          ? annotated.withValueInclusion(JsonInclude.Include.NON_ABSENT)
          : annotated;
    }

    private static boolean isPrimary(Annotated creator) {
      return creator.getAnnotated() instanceof Constructor<?> constructor
          && KotlinClasses.isPrimary(constructor);
    }

    /** Reads a record through its accessors, which works in a package that is only exported. */
    @Override
    public @Nullable PropertyName findNameForSerialization(
        MapperConfig<?> config, Annotated member) {
      PropertyName annotated = super.findNameForSerialization(config, member);
      return annotated == null && isRecordAccessor(member) ? PropertyName.USE_DEFAULT : annotated;
    }

    private static boolean isRecordAccessor(Annotated member) {
      return member instanceof AnnotatedMethod method
          && method.getDeclaringClass().isRecord()
          && Arrays.stream(method.getDeclaringClass().getRecordComponents())
              .anyMatch(component -> component.getAccessor().equals(method.getAnnotated()));
    }
  }
}
