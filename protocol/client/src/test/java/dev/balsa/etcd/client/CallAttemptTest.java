package dev.balsa.etcd.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.etcd.client.ClientException.NotDone;
import dev.balsa.etcd.client.ClientException.Unknown;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.Status;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CallAttemptTest {
  private final Endpoint endpoint =
      new Endpoint(InetSocketAddress.createUnresolved("member", 1), ClientSettings.DEFAULT);
  private final CallAttempt write = new CallAttempt(endpoint, Rpc.PUT, true);

  @AfterEach
  void close() {
    endpoint.close();
  }

  /** For example, gRPC reports CANCELLED while it resolves the host, and UNAVAILABLE later. */
  @ParameterizedTest
  @EnumSource(names = {"CANCELLED", "UNAVAILABLE", "UNKNOWN"})
  void abortedWriteReportsTheReasonAndIsNotDoneUntilItIsSent(Status.Code code) {
    endpoint.abort("aborted");
    assertThat(write.failure(code.toStatus(), new Metadata()))
        .isInstanceOfSatisfying(NotDone.class, e -> assertThat(e.isTransient()).isTrue())
        .hasMessage("member:1: aborted");
    write.streamCreated(Attributes.EMPTY, new Metadata());
    assertThat(write.failure(code.toStatus(), new Metadata()))
        .isInstanceOf(Unknown.class)
        .hasMessageStartingWith("member:1: aborted after the request was sent");
  }

  @Test
  void sentCallProvesTheHandshake() {
    assertThat(endpoint.hasConnected()).isFalse();
    write.streamCreated(Attributes.EMPTY, new Metadata());
    assertThat(endpoint.hasConnected()).isTrue();
  }
}
