package dev.balsa.codec;

import java.io.Writer;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.exc.StreamWriteException;
import tools.jackson.core.util.JsonGeneratorDelegate;

/**
 * Rejects objects and map keys of classes that the codec's type does not declare. They would be
 * read back as something else: a subclass as its superclass, or a record in a {@code List<Object>}
 * as a map.
 */
final class StrictGenerator extends JsonGeneratorDelegate {
  private final Set<Class<?>> declared;

  StrictGenerator(JsonGenerator generator, Set<Class<?>> declared) {
    super(generator);
    this.declared = declared;
  }

  /** Returns a generator with the same checks that writes to another destination. */
  JsonGenerator fork(Writer out) {
    return new StrictGenerator(DeterministicMapper.INSTANCE.createGenerator(out), declared);
  }

  @Override
  public JsonGenerator writeStartObject(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      map.keySet().forEach(this::check);
    } else {
      check(value);
    }
    return super.writeStartObject(value);
  }

  private void check(@Nullable Object value) {
    if (value == null || value instanceof String) {
      return;
    }
    Class<?> type =
        value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    if (!declared.contains(type)) {
      throw new StreamWriteException(
          this,
          type.getName()
              + " is not a declared type and would be read back as another one; declare it, or a"
              + " sealed interface that permits it");
    }
  }
}
