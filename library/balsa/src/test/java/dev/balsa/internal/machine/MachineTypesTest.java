package dev.balsa.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.balsa.Machine;
import dev.balsa.core.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A machine has the same codecs whether it declares its type arguments or inherits them. */
class MachineTypesTest {
  record Item(int size) {}

  interface Reversed<S, R, C> extends Machine<C, R, S> {}

  static class Base<C, R, S> implements Reversed<S, R, C> {
    @Override
    public R apply(C command) {
      throw new UnsupportedOperationException();
    }

    @Override
    public S save() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void load(S saved) {}
  }

  static class Nesting<T> extends Base<T[], Optional<T>, Map<String, List<? extends T>[]>> {}

  static class Items extends Nesting<Item> {}

  static final class MoreItems extends Items {}

  static final class Raw extends Base<byte[], Void, byte[]> {}

  static final class Unbound<T> extends Base<T[], Long, Long> {}

  @Test
  void resolvesArgumentsThroughClassesAndInterfaces() {
    var type = MachineTypes.of(MoreItems::new);
    Item item = new Item(1);
    assertThat(type.commands().decode(type.commands().encode(new Item[] {item})))
        .containsExactly(item);
    assertThat(type.schema().encoded()).isEqualTo(CommandSchemas.of(Item[].class).encoded());
    for (Optional<Item> result : List.of(Optional.of(item), Optional.<Item>empty())) {
      assertThat(type.results().decode(type.results().encode(result), index -> null))
          .isEqualTo(result);
    }
    byte[] state = Bytes.utf8("{\"a\":[[{\"size\":1}]]}").toArray();
    assertThat(type.states().decode(state).values().iterator().next()[0]).isEqualTo(List.of(item));
  }

  @Test
  void inheritedBytesAreStoredAsTheyAre() {
    var type = MachineTypes.of(Raw::new);
    assertThat(type.commands().encode(new byte[] {7})).containsExactly(7);
    assertThat(type.schema().isJson()).isFalse();
  }

  @Test
  void rejectsArgumentsThatNoClassDeclares() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> MachineTypes.of(Nesting<Item>::new))
        .withMessageContaining("declare concrete type arguments");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> MachineTypes.of(Unbound<Item>::new))
        .withMessageContaining("declare concrete type arguments");
  }
}
