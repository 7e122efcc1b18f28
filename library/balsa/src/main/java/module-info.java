/** The embedded library: replicated data structures, coordination recipes and state machines. */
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

  uses dev.balsa.ClientBuilder;
  uses dev.balsa.MemberBuilder;

  provides dev.balsa.MemberBuilder with
      dev.balsa.internal.member.EmbeddedMemberBuilder;
}
