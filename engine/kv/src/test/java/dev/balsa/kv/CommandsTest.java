package dev.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.kv.codec.Command;
import dev.balsa.kv.codec.Origin;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.testing.FaultsTest;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CommandsTest {
  @Test
  void requestsAndResponsesRoundTrip() {
    Fixtures.Requests requests = new Fixtures.Requests(1);
    Fixtures.Log log = new Fixtures.Log();
    for (int i = 0; i < 20_000; i++) {
      Command command = Fixtures.command(i * 1_000_003L, requests.any());
      assertThat(Commands.decode(Commands.encode(command))).isEqualTo(command);
      Response response = log.apply(command.request());
      assertThat(Commands.decodeResponse(Commands.encodeResponse(ClusterLevel.FIRST, response)))
          .isEqualTo(response);
    }
  }

  @Test
  void formatIsStable() {
    Command put = Fixtures.command(300, Fixtures.put("k", "vv"));
    assertThat(HexFormat.of().formatHex(Commands.encode(put).toArray()))
        .isEqualTo(
            "01"
                + "ac02"
                + "80808002"
                + "c0c39307"
                + "80808020"
                + "8080808001"
                + "00"
                + "00"
                + "01"
                + "016b"
                + "027676"
                + "00"
                + "00");
    Response response = new PutResponse(2, null);
    assertThat(
            HexFormat.of()
                .formatHex(Commands.encodeResponse(ClusterLevel.FIRST, response).toArray()))
        .isEqualTo("01" + "01" + "02" + "00");
  }

  @Test
  void numbersOfAllSizesRoundTrip() {
    for (long number :
        new long[] {0, 1, 127, 128, 16_383, 16_384, Long.MAX_VALUE, -1, Long.MIN_VALUE}) {
      PutResponse response = new PutResponse(number, null);
      assertThat(Commands.decodeResponse(Commands.encodeResponse(ClusterLevel.FIRST, response)))
          .isEqualTo(response);
    }
  }

  @Test
  void rejectsTruncatedOrExtendedCommand() {
    Fixtures.Requests requests = new Fixtures.Requests(2);
    for (int i = 0; i < 300; i++) {
      Bytes whole = Commands.encode(Fixtures.command(7, requests.any()));
      for (int length = 0; length < whole.length(); length++) {
        Bytes cut = whole.slice(0, length);
        assertThatExceptionOfType(MalformedBytesException.class)
            .isThrownBy(() -> Commands.decode(cut));
      }
      Bytes longer = Bytes.wrap(java.util.Arrays.copyOf(whole.toArray(), whole.length() + 1));
      assertThatExceptionOfType(MalformedBytesException.class)
          .isThrownBy(() -> Commands.decode(longer))
          .withMessageContaining("trailing bytes");
    }
  }

  @Test
  @FaultsTest
  void corruptBytesDecodeOrAreRejected() {
    Random random = new Random(3);
    Fixtures.Requests requests = new Fixtures.Requests(3);
    Fixtures.Log log = new Fixtures.Log();
    int rejected = 0;
    for (int i = 0; i < 60_000; i++) {
      Request request = requests.any();
      byte[] command = Commands.encode(Fixtures.command(7, request)).toArray();
      byte[] response = Commands.encodeResponse(ClusterLevel.FIRST, log.apply(request)).toArray();
      for (byte[] bytes : List.of(command, response)) {
        for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
          bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
        }
      }
      rejected += outcome(() -> Commands.decode(Bytes.wrap(command)));
      rejected += outcome(() -> Commands.decodeResponse(Bytes.wrap(response)));
    }
    assertThat(rejected).isBetween(10_000, 110_000);
  }

  @Test
  @FaultsTest
  void randomBytesDecodeOrAreRejected() {
    Random random = new Random(4);
    for (int i = 0; i < 100_000; i++) {
      byte[] noise = new byte[random.nextInt(40)];
      random.nextBytes(noise);
      if (noise.length > 0) {
        noise[0] = ClusterLevel.FIRST;
      }
      outcome(() -> Commands.decode(Bytes.wrap(noise)));
      outcome(() -> Commands.decodeResponse(Bytes.wrap(noise)));
    }
  }

  @Test
  void rejectsDeepNestingWithoutStackOverflow() {
    byte[] deep = new byte[300_000];
    deep[0] = ClusterLevel.FIRST;
    for (int i = 8; i < deep.length; i += 3) {
      deep[i] = 4;
      if (i + 2 < deep.length) {
        deep[i + 2] = 1;
      }
    }
    assertThatExceptionOfType(MalformedBytesException.class)
        .isThrownBy(() -> Commands.decode(Bytes.wrap(deep)))
        .withMessageContaining("deeper than 129");
  }

  @Test
  void checksDeclaredLengthBeforeAllocating() {
    Bytes huge =
        Bytes.wrap(HexFormat.of().parseHex("01" + "000000000000" + "00" + "01" + "ffffffff07"));
    assertThatExceptionOfType(MalformedBytesException.class)
        .isThrownBy(() -> Commands.decode(huge))
        .withMessageContaining("declares 2147483647");
    Bytes endless = Bytes.wrap(HexFormat.of().parseHex("01" + "ffffffffffffffffffff01"));
    assertThatExceptionOfType(MalformedBytesException.class)
        .isThrownBy(() -> Commands.decode(endless))
        .withMessageContaining("more than 64 bits");
  }

  @Test
  void rejectsUnknownLevel() {
    assertThatExceptionOfType(MalformedBytesException.class)
        .isThrownBy(() -> Commands.decode(Bytes.wrap(new byte[] {5, 0, 1})))
        .withMessageContaining("has level 5, which this version does not support");
  }

  /** An array that had to grow would be twice as large, and the log's cache would retain it. */
  @Test
  void largeValueIsEncodedIntoAnArrayOfItsOwnSize() {
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      Bytes key = Bytes.wrap(new byte[random.nextInt(1, 500)]);
      Bytes value = Bytes.wrap(new byte[random.nextInt(10_000, 100_000)]);
      PutRequest put = PutRequest.of(key, value).withLease(random.nextLong());
      Compare same =
          new Compare(key, Bytes.EMPTY, Compare.Relation.EQUAL, Compare.Target.VALUE, 0, value);
      Request txn = new TxnRequest(List.of(same), List.of(put), List.of(RangeRequest.of(key)));
      Bytes encoded =
          Commands.encode(
              ClusterLevel.FIRST,
              random.nextBoolean() ? put : txn,
              StoreLimits.DEFAULT,
              new Caller.Named("u".repeat(random.nextInt(1, 100))),
              random.nextLong(),
              new Origin("192.0.2.1", "c".repeat(random.nextInt(200))));
      assertThat(encoded.sharedArray().length - encoded.length()).isLessThan(200);
    }
  }

  @Test
  void decodedCommandSharesBytes() {
    Bytes encoded = Commands.encode(Fixtures.put("key", "value"), StoreLimits.DEFAULT);
    PutRequest put = (PutRequest) Commands.decode(encoded).request();
    assertThat(put.value().sharedArray()).isSameAs(encoded.sharedArray());
  }

  /**
   * Returns 1 if the input is rejected and 0 if it is decoded. Any other exception fails the test.
   */
  private static int outcome(Runnable decode) {
    try {
      decode.run();
      return 0;
    } catch (MalformedBytesException rejected) {
      return 1;
    }
  }
}
