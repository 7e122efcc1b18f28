package dev.balsa.golden;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;

/** The names of the records and enum constants that occur in types or in values, at any depth. */
final class Kinds {
  private final Set<String> names = new TreeSet<>();
  private final Set<Class<?>> visited = new HashSet<>();

  private Kinds() {}

  /** Returns the kinds that values of the types can contain, but that none of the samples does. */
  static Set<String> withoutSample(Collection<?> samples, Class<?>... types) {
    Kinds possible = new Kinds();
    List.of(types).forEach(possible::addType);
    Kinds present = new Kinds();
    present.addValue(samples);
    possible.names.removeAll(present.names);
    return possible.names;
  }

  static String name(Enum<?> constant) {
    return constant.getDeclaringClass().getName() + "." + constant.name();
  }

  private void addType(Type type) {
    if (type instanceof ParameterizedType generic) {
      List.of(generic.getActualTypeArguments()).forEach(this::addType);
    } else if (type instanceof Class<?> raw && visited.add(raw)) {
      if (raw.isEnum()) {
        addValue(List.of(raw.getEnumConstants()));
      } else if (raw.isSealed()) {
        List.of(raw.getPermittedSubclasses()).forEach(this::addType);
      } else if (raw.isRecord()) {
        names.add(raw.getName());
        List.of(raw.getRecordComponents()).forEach(each -> addType(each.getGenericType()));
      }
    }
  }

  private void addValue(@Nullable Object value) {
    switch (value) {
      case Enum<?> constant -> names.add(name(constant));
      case Collection<?> elements -> elements.forEach(this::addValue);
      case Record fields -> {
        names.add(fields.getClass().getName());
        for (RecordComponent component : fields.getClass().getRecordComponents()) {
          addValue(ReflectionSupport.invokeMethod(component.getAccessor(), fields));
        }
      }
      case null, default -> {}
    }
  }
}
