/** The embedded library: replicated data structures, coordination recipes and state machines. */
@SuppressWarnings("module") // dev.balsa.client is built later.
module dev.balsa {
  requires static io.soabase.recordbuilder.core;
  requires static java.compiler; // for @Generated
  requires static transitive org.jspecify;
  requires dev.balsa.kv;
  requires dev.balsa.net;
  requires tools.jackson.databind;

  exports dev.balsa;
  exports dev.balsa.codec;
  exports dev.balsa.exception;
  exports dev.balsa.recipes;
  exports dev.balsa.telemetry;
  exports dev.balsa.internal to
      dev.balsa.testkit;
  exports dev.balsa.internal.backend to
      dev.balsa.client,
      dev.balsa.testkit;
  exports dev.balsa.internal.builder to
      dev.balsa.testkit;
  exports dev.balsa.internal.machine to
      dev.balsa.testkit;
  exports dev.balsa.internal.member to
      dev.balsa.testkit;
  exports dev.balsa.internal.remote to
      dev.balsa.client,
      dev.balsa.testkit;
  exports dev.balsa.internal.running to
      dev.balsa.testkit;
  exports dev.balsa.internal.settings to
      dev.balsa.testkit;
  exports dev.balsa.internal.threads to
      dev.balsa.client,
      dev.balsa.testkit;

  uses dev.balsa.ClientBuilder;
  uses dev.balsa.MemberBuilder;

  provides dev.balsa.MemberBuilder with
      dev.balsa.internal.builder.EmbeddedMemberBuilder;
}
