package dev.balsa.cli.client;

import com.google.protobuf.ByteString;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.ResponseHeader;
import dev.balsa.server.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Writes a key. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "put",
    mixinStandardHelpOptions = true,
    description = "Writes a key. Returns once a majority of the members have stored it on disk.",
    footer = {
      "",
      "Examples:",
      "  balsa put greeting hello",
      "  balsa put --endpoints 127.0.0.1:9001 greeting \"hello again\"",
      "",
      "Exit codes: 7 not done, 8 outcome unknown (see 'balsa faq the-outcome-is-unknown')."
    })
public final class PutCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private EndpointOptions endpoints;

  @Option(names = "--json", description = "Print the revision of the write as JSON.")
  private boolean json;

  @Parameters(index = "0", paramLabel = "KEY", description = "The key; must not be empty.")
  private String key;

  @Parameters(index = "1", paramLabel = "VALUE", description = "The value.")
  private String value;

  @Override
  public Integer call() {
    PutRequest request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .build();
    ResponseHeader header;
    try (EtcdClient client = endpoints.client()) {
      header = client.call(Rpc.PUT, request).getHeader();
    }
    spec.commandLine()
        .getOut()
        .println(
            json
                ? new JsonWriter()
                    .number("revision", header.getRevision())
                    .number("term", header.getRaftTerm())
                    .end()
                : "OK");
    return ExitCode.DONE.number();
  }
}
