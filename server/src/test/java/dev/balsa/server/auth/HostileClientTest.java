package dev.balsa.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.balsa.etcd.client.BlockingStream;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.kv.requests.KvError;
import dev.balsa.server.TextClient;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that malicious requests are cheap to reject, get a clear error, and leave the member
 * available.
 */
@CampaignPart("requests")
final class HostileClientTest {
  @TempDir Path directory;
  private SecuredMember member;

  @BeforeEach
  void start() throws IOException {
    member = new SecuredMember(directory, SecuredMember.QUICK);
  }

  @AfterEach
  void stillServes() {
    try {
      member.login("ann").callOk("KV/Put", "key:'a'");
    } finally {
      member.close();
    }
  }

  @Test
  void rejectsTooManyFieldsBeforeParsing() {
    ByteString compares = ByteString.copyFromUtf8("\n\0".repeat(1_000_000));
    String error =
        KvError.TOO_LARGE.text()
            + ": it has more than \\d+ fields; split it, or raise --memory-budget-bytes";
    assertThat(
            send(member.anonymous, "KV/Txn", field(2, field(4, compares).toByteString())).error())
        .matches(error);
    Message packedFilters = field(1, field(5, compares).toByteString());
    assertThat(send(member.anonymous, "Watch/Watch", packedFilters).error()).matches(error);
    String json = "{\"x\":[" + "{},".repeat(500_000) + "0]}";
    for (String path : List.of("/v3/kv/txn", "/v3/watch", "/balsa/members/add")) {
      assertThat(member.anonymous.http("POST", path, json).error()).as(path).matches(error);
    }
  }

  @Test
  void executesTheDeepestPut() {
    Message txn = TextClient.request("KV/Txn", "success{request_put{key:'a'}}");
    for (int depth = 2; depth <= 128; depth++) {
      txn = field(2, field(4, txn.toByteString()).toByteString());
    }
    try (EtcdClient client = new EtcdClient(member.running.address())) {
      client.login("ann", "p");
      // As a TxnResponse, the response would exceed the recursion limit of the client's parser.
      client.call(Rpc.write("etcdserverpb.KV/Txn", Empty.getDefaultInstance()), txn);
    }
    assertEquals("1", member.login("ann").callOk("KV/Range", "key:'a'").get("count"));
  }

  @Test
  void rejectsDeepNesting() {
    TextClient ann = member.login("ann");
    Message txn = TxnRequest.getDefaultInstance();
    for (int depth = 1; depth <= 4096; depth++) {
      txn = field(2, field(4, txn.toByteString()).toByteString());
      if (depth == 129 || depth == 130 || depth == 4096) {
        assertEquals(KvError.TOO_MANY_OPS.text(), send(ann, "KV/Txn", txn).error());
      }
    }
    ByteString openGroups = ByteString.copyFromUtf8("{".repeat(1_000_000));
    assertThat(send(ann, "KV/Txn", field(1, openGroups)).error()).contains("malformed protobuf");
  }

  @Test
  @FaultsTest
  void randomAndExtremeValuesCauseNoInternalError() {
    TextClient root = member.login("root");
    Random random = new Random(Seeds.FIRST);
    // The excluded methods block, or remove state that later requests need.
    List<String> methods =
        TextClient.METHODS.keySet().stream()
            .filter(name ->
                !name.matches("Watch/.*|.*/(?:Lock|Campaign|Observe|Snapshot|Alarm|AuthDisable)"))
            .sorted()
            .toList();
    int steps = Effort.choose(400, 400, 20_000);
    for (int i = 0; i < steps; i++) {
      String method = methods.get(i % methods.size());
      Message request = noise(TextClient.request(method, "").getDescriptorForType(), random, 4);
      TextClient.Response response = send(root, method, request);
      // As in etcd, a request that cannot be parsed has the code INTERNAL.
      if (!response.error().startsWith("balsa: malformed protobuf request")) {
        assertThat(response.number("code"))
            .as("%s %s: %s", method, request, response)
            .isNotIn(13L, 14L);
      }
      assertThat(response.error()).doesNotContain("Application error");
    }
  }

  /**
   * Returns a random message whose fields mostly have the right wire type, so that it reaches its
   * service.
   */
  private static Message noise(
      com.google.protobuf.Descriptors.Descriptor type, Random random, int depth) {
    long[] numbers = {0, 1, 2, 3, -1, 99, Integer.MAX_VALUE, Long.MAX_VALUE, Long.MIN_VALUE};
    String[] texts = {"", "a", "b", "\0", "\u00ff", "a".repeat(5000), "http://[", "3.99999999999"};
    UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
    for (FieldDescriptor field : type.getFields()) {
      if (random.nextInt(4) == 0) {
        continue;
      }
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && depth > 0) {
        fields.mergeLengthDelimitedField(
            field.getNumber(), noise(field.getMessageType(), random, depth - 1).toByteString());
      } else {
        fields.mergeField(
            field.getNumber(),
            UnknownFieldSet.Field.newBuilder()
                .addVarint(numbers[random.nextInt(numbers.length)])
                .addLengthDelimited(
                    ByteString.copyFrom(
                        texts[random.nextInt(texts.length)], StandardCharsets.ISO_8859_1))
                .build());
      }
    }
    return raw(fields);
  }

  private static Message field(int number, ByteString content) {
    return raw(UnknownFieldSet.newBuilder().mergeLengthDelimitedField(number, content));
  }

  private static Message raw(UnknownFieldSet.Builder fields) {
    return TxnRequest.newBuilder().setUnknownFields(fields.build()).build();
  }

  private static TextClient.Response send(TextClient client, String method, Message request) {
    try (BlockingStream<Message, Message> stream = client.open(method, request)) {
      return TextClient.next(stream);
    }
  }
}
