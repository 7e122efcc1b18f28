package dev.balsa.codec;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Objects;

/**
 * Represents a generic type, for which there is no class literal. Create an anonymous subclass:
 *
 * {@snippet :
 * record Order(String item, int count) {}
 * Codec<List<Order>> codec = Codec.json(new TypeToken<List<Order>>() {});
 * balsa.value("cart", codec).set(List.of(new Order("nail", 3)));
 * }
 *
 * <p>Instances are immutable.
 *
 * @param <T> the represented type
 */
public class TypeToken<T> {
  private final Type type;

  /**
   * Captures the type argument of the subclass.
   *
   * @throws IllegalStateException if the subclass does not extend this class directly with a type
   *     argument
   */
  protected TypeToken() {
    if (!(getClass().getGenericSuperclass() instanceof ParameterizedType generic)
        || generic.getRawType() != TypeToken.class) {
      throw new IllegalStateException(
          "a TypeToken needs a type argument, as in: new TypeToken<List<String>>() {}");
    }
    this.type = generic.getActualTypeArguments()[0];
  }

  private TypeToken(Type type) {
    this.type = Objects.requireNonNull(type, "type");
  }

  /**
   * Returns a token for a type that was obtained by reflection.
   *
   * @param type the type
   * @return the token
   */
  public static TypeToken<?> of(Type type) {
    return new TypeToken<>(type);
  }

  /** {@return the represented type} */
  public final Type type() {
    return type;
  }

  @Override
  public final String toString() {
    return type.getTypeName();
  }
}
