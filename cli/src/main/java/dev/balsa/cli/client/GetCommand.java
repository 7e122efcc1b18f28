package dev.balsa.cli.client;

import dev.balsa.cli.output.Failure;
import dev.balsa.cli.output.Faq;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.client.Staleness;
import dev.balsa.etcd.kv.KeyValue;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import dev.balsa.server.ExitCode;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Reads keys. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "get",
    mixinStandardHelpOptions = true,
    description = "Reads a key, or all keys with a prefix.",
    footer = {
      "",
      "Examples:",
      "  balsa get greeting",
      "  balsa get --prefix orders/",
      "  balsa get --serializable --endpoints 127.0.0.1:9002 greeting",
      "",
      "Prints the value or, with --prefix, one line per key with the key and value "
          + "separated by a tab. Binary values are encoded and prefixed with 'base64:'. Exit "
          + "codes: 1 key not found."
    })
public final class GetCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private EndpointOptions endpoints;
  @Mixin private KeyArguments keys;

  @Option(
      names = "--serializable",
      description =
          "Read the member's local state, which may be stale, and report how stale it is.")
  private boolean serializable;

  @Option(names = "--json", description = "Print one JSON object per key.")
  private boolean json;

  @Override
  public Integer call() {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(keys.key()).setRangeEnd(keys.rangeEnd()).build();
    RangeResponse response;
    Staleness age = null;
    try (EtcdClient client = endpoints.client()) {
      if (serializable) {
        EtcdClient.SerializableRead read = client.serializableRange(request, endpoints.timeout());
        response = read.response();
        age = read.staleness();
      } else {
        response = client.call(Rpc.RANGE, request);
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    for (KeyValue pair : response.getKvsList()) {
      out.println(line(pair, age));
    }
    if (age != null && !json) {
      spec.commandLine().getErr().println(age(age));
    }
    if (response.getKvsCount() == 0 && !keys.isPrefix()) {
      throw new Failure(
          ExitCode.FAILED, Faq.NO_SUCH_KEY, "There is no key '" + keys.text() + "'.", null);
    }
    return ExitCode.DONE.number();
  }

  private String line(KeyValue pair, @Nullable Staleness age) {
    if (json) {
      JsonWriter object = KeyValueFormat.json(pair);
      if (age != null) {
        object
            .number("appliedIndex", age.appliedIndex())
            .number("behindEntries", age.commitLag())
            .number("ageMillis", age.ageMillis());
      }
      return object.end();
    }
    return keys.isPrefix()
        ? KeyValueFormat.text(pair.getKey()) + "\t" + KeyValueFormat.text(pair.getValue())
        : KeyValueFormat.text(pair.getValue());
  }

  private static String age(Staleness age) {
    return "May be stale: this member had applied up to entry "
        + age.appliedIndex()
        + (age.commitLag() > 0 ? ", was at least " + age.commitLag() + " entries behind," : "")
        + " and "
        + (age.ageMillis() < 0
            ? "has never had contact with a leader."
            : "last had contact with the leader " + age.ageMillis() + " ms ago.");
  }
}
