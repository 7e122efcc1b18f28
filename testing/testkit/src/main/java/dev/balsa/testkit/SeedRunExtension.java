package dev.balsa.testkit;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Resolves the {@link SeedRun} parameter of a {@link SeedTest}. */
final class SeedRunExtension implements ParameterResolver {
  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext test) {
    return parameter.getParameter().getType() == SeedRun.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext test) {
    SeedTest wanted = test.getRequiredTestMethod().getAnnotation(SeedTest.class);
    return new SeedRun(wanted.members(), wanted.seeds(), Long.getLong("balsa.seed", 0));
  }
}
