package dev.balsa.cli.client;

import dev.balsa.core.json.JsonWriter;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.DeleteRangeRequest;
import dev.balsa.etcd.rpc.DeleteRangeResponse;
import dev.balsa.server.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Deletes keys. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "del",
    mixinStandardHelpOptions = true,
    description =
        "Deletes a key, or all keys with a prefix, and prints the number of keys deleted.",
    footer = {
      "",
      "Examples:",
      "  balsa del greeting",
      "  balsa del --prefix orders/",
    })
public final class DelCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private EndpointOptions endpoints;
  @Mixin private KeyArguments keys;

  @Option(names = "--json", description = "Print the count and the revision as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    DeleteRangeRequest request =
        DeleteRangeRequest.newBuilder().setKey(keys.key()).setRangeEnd(keys.rangeEnd()).build();
    DeleteRangeResponse response;
    try (EtcdClient client = endpoints.client()) {
      response = client.call(Rpc.DELETE_RANGE, request);
    }
    spec.commandLine()
        .getOut()
        .println(
            json
                ? new JsonWriter()
                    .number("deleted", response.getDeleted())
                    .number("revision", response.getHeader().getRevision())
                    .end()
                : String.valueOf(response.getDeleted()));
    return ExitCode.DONE.number();
  }
}
