/** The embedded library: replicated data structures, coordination recipes and state machines. */
@SuppressWarnings("module") // dev.balsa.client is built later.
module dev.balsa {
  requires static org.jspecify;
  requires transitive dev.balsa.kv;
  requires transitive dev.balsa.net;
  requires transitive tools.jackson.databind;

  exports dev.balsa;
  exports dev.balsa.codec;
  exports dev.balsa.exception;
  exports dev.balsa.recipes;
  exports dev.balsa.telemetry;
  exports dev.balsa.internal.remote to
      dev.balsa.client;
  exports dev.balsa.internal.threads to
      dev.balsa.client;

  uses dev.balsa.ClientBuilder;
  uses dev.balsa.MemberBuilder;

  provides dev.balsa.MemberBuilder with
      dev.balsa.internal.member.EmbeddedMemberBuilder;
}
