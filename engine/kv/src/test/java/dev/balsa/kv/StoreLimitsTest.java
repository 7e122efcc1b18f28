package dev.balsa.kv;

import static dev.balsa.kv.Fixtures.bytes;
import static dev.balsa.kv.Fixtures.put;
import static dev.balsa.kv.Fixtures.range;
import static dev.balsa.kv.Fixtures.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.balsa.core.Bytes;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StoreLimitsTest {
  private static final StoreLimits SMALL =
      StoreLimits.DEFAULT
          .withKeyBytesMax(8)
          .withValueBytesMax(16)
          .withCommandBytesMax(100)
          .withTxnOpsMax(4)
          .withStoreBytesMax(1 << 20);

  @Test
  void keysAndRangeEndsAreLimited() {
    String longest = "k".repeat(8);
    String longer = "k".repeat(9);
    assertThat(SMALL.check(put(longest, ""))).isNull();
    assertThat(SMALL.check(put(longer, ""))).isEqualTo(KvError.TOO_LARGE);
    assertThat(SMALL.check(range(longer, ""))).isEqualTo(KvError.TOO_LARGE);
    assertThat(SMALL.check(range("a", longer))).isEqualTo(KvError.TOO_LARGE);
    assertThat(SMALL.check(Fixtures.delete("a", longer))).isEqualTo(KvError.TOO_LARGE);
    assertThat(SMALL.check(txn(txn(put(longer, ""))))).isEqualTo(KvError.TOO_LARGE);
    assertThat(SMALL.check(new PutSequentialRequest(bytes(longer), Bytes.EMPTY)))
        .isEqualTo(KvError.TOO_LARGE);
    TxnRequest compares =
        new TxnRequest(List.of(Compare.absent(bytes(longer))), List.of(), List.of());
    assertThat(SMALL.check(compares)).isEqualTo(KvError.TOO_LARGE);
  }

  @Test
  void valuesAreLimited() {
    assertThat(SMALL.check(put("k", "v".repeat(16)))).isNull();
    assertThat(SMALL.check(put("k", "v".repeat(17)))).isEqualTo(KvError.TOO_LARGE);
    Compare compare = Compare.ofValue(bytes("k"), Compare.Relation.EQUAL, bytes("v".repeat(17)));
    assertThat(SMALL.check(new TxnRequest(List.of(compare), List.of(), List.of())))
        .isEqualTo(KvError.TOO_LARGE);
  }

  @Test
  void commandSizeIsLimited() {
    TxnRequest fits = txn(put("a", "v".repeat(16)), put("b", "v".repeat(16)));
    assertThat(Commands.encode(fits, SMALL).length()).isLessThanOrEqualTo(100);
    TxnRequest large =
        txn(
            put("a", "v".repeat(16)),
            put("b", "v".repeat(16)),
            put("c", "v".repeat(16)),
            txn(put("d", "v".repeat(16)), put("e", "v".repeat(16))));
    assertThatExceptionOfType(KvException.class)
        .isThrownBy(() -> Commands.encode(large, SMALL.withTxnOpsMax(8).withStoreBytesMax(0)))
        .withMessage("etcdserver: request is too large");
  }

  @Test
  void defaultLimitsMatchEtcd() {
    Bytes value = Bytes.wrap(new byte[1536 * 1024 - 100]);
    assertThat(Commands.encode(PutRequest.of(bytes("k"), value), StoreLimits.DEFAULT).length())
        .isGreaterThan(value.length());
    Bytes larger = Bytes.wrap(new byte[1536 * 1024 - 5]);
    assertThatExceptionOfType(KvException.class)
        .isThrownBy(() -> Commands.encode(PutRequest.of(bytes("k"), larger), StoreLimits.DEFAULT));
    RequestOp[] most =
        IntStream.range(0, 128).mapToObj(i -> put("k" + i, "")).toArray(RequestOp[]::new);
    assertThat(StoreLimits.DEFAULT.check(txn(most))).isNull();
    RequestOp[] tooMany =
        IntStream.range(0, 129).mapToObj(i -> put("k" + i, "")).toArray(RequestOp[]::new);
    assertThat(StoreLimits.DEFAULT.check(txn(tooMany))).isEqualTo(KvError.TOO_MANY_OPS);
    assertThat(StoreLimits.DEFAULT.storeBytesMax()).isEqualTo(8L << 30);
  }

  @Test
  void transactionsAreLimitedInEachListAndInDepth() {
    List<RequestOp> five = Collections.nCopies(5, range("a", ""));
    List<Compare> compares = Collections.nCopies(5, Compare.absent(bytes("a")));
    for (TxnRequest wide :
        List.of(
            new TxnRequest(compares, List.of(), List.of()),
            new TxnRequest(List.of(), five, List.of()),
            new TxnRequest(List.of(), List.of(), five),
            txn(range("a", ""), txn(range("a", ""), range("a", ""), range("a", ""))),
            nested(6))) {
      assertThat(SMALL.check(wide)).as("%s", wide).isEqualTo(KvError.TOO_MANY_OPS);
    }
    assertThat(SMALL.check(txn(range("a", ""), txn(range("a", ""), range("a", ""))))).isNull();
    assertThat(SMALL.check(nested(5))).isNull();
  }

  @Test
  void depthIsLimitedEvenIfOperationsAreNot() {
    assertThat(StoreLimits.DEFAULT.check(nested(TxnRequest.DEPTH_MAX))).isNull();
    StoreLimits wide =
        SMALL
            .withCommandBytesMax(1 << 20)
            .withTxnOpsMax(StoreLimits.TXN_OPS_MAX)
            .withStoreBytesMax(0);
    assertThat(wide.check(nested(TxnRequest.DEPTH_MAX + 1))).isEqualTo(KvError.TOO_MANY_OPS);
    assertThat(wide.check(nested(100_000))).isEqualTo(KvError.TOO_MANY_OPS);
  }

  private static TxnRequest nested(int depth) {
    TxnRequest txn = txn();
    for (int i = 1; i < depth; i++) {
      txn = txn(txn);
    }
    return txn;
  }

  @Test
  void rulesAreCheckedWithTheLimits() {
    assertThatExceptionOfType(KvException.class)
        .isThrownBy(() -> Commands.encode(put("", ""), SMALL))
        .extracting(KvException::error)
        .isEqualTo(KvError.EMPTY_KEY);
  }

  @Test
  void reportsOutOfRangeLimit() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SMALL.withKeyBytesMax(0))
        .withMessage("keyBytesMax is 0; it must be from 1 to 67108864");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SMALL.withStoreBytesMax(-1))
        .withMessageContaining("storeBytesMax is -1");
  }

  @Test
  void errorsKeepTheirNumbersAndCodes() {
    for (KvError error : KvError.values()) {
      assertThat(KvError.of(error.number())).isEqualTo(error);
    }
    assertThat(KvError.NO_SPACE.code().number()).isEqualTo(8);
    assertThat(KvError.COMPACTED.code().number()).isEqualTo(11);
    assertThat(KvError.LEASE_NOT_FOUND.code().number()).isEqualTo(5);
    assertThat(KvError.EMPTY_KEY.code().number()).isEqualTo(3);
    assertThatExceptionOfType(MalformedBytesException.class).isThrownBy(() -> KvError.of(99));
  }
}
