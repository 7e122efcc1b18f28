package dev.balsa.internal.member;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.Machine;
import dev.balsa.MemberBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The service provider behind {@link Balsa#builder}. */
public final class EmbeddedMemberBuilder implements MemberBuilder {
  private List<String> addresses = List.of();
  private final List<UnaryOperator<MemberConfig>> machines = new ArrayList<>();
  private long id;
  private @Nullable Path directory;

  @Override
  public MemberBuilder members(String... addresses) {
    this.addresses = List.of(addresses);
    return this;
  }

  @Override
  public MemberBuilder id(long id) {
    this.id = id;
    return this;
  }

  @Override
  public MemberBuilder directory(Path directory) {
    this.directory = directory;
    return this;
  }

  @Override
  public <C, R extends @Nullable Object, S> MemberBuilder machine(
      Supplier<? extends Machine<C, R, S>> factory) {
    machines.add(config -> config.machine(factory));
    return this;
  }

  @Override
  public BalsaMember start() {
    MemberConfig config = MemberConfig.at(addresses.toArray(String[]::new));
    for (UnaryOperator<MemberConfig> machine : machines) {
      config = machine.apply(config);
    }
    return (directory == null ? config : config.directory(directory)).start(id);
  }
}
