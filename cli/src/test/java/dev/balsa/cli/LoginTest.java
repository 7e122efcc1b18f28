package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.testing.SystemTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs client commands against a member with authentication enabled. */
@SystemTest
final class LoginTest {
  @Test
  void commandsLogInWithUser(@TempDir Path directory) throws Exception {
    try (Fixture member = Fixture.start(directory)) {
      assertEquals(0, member.run("put", "--user", "root:p:q", "k", "secret").code());
      post(member, "user/add", "{'name':'root','password':'p:q'}");
      post(member, "user/grant", "{'user':'root','role':'root'}");
      post(member, "enable", "{}");
      assertThat(member.run("get", "k").err()).contains("Log in with --user");
      assertThat(member.run("get", "--user", "root", "k").err()).contains("NAME:PASSWORD");
      assertThat(member.run("get", "--user", "root:x", "k").err())
          .contains("authentication failed");
      assertThat(member.run("get", "--user", "root:p:q", "k").out()).contains("secret");
      assertEquals(1, member.run("snapshot").code());
      assertEquals(0, member.run("snapshot", "--user", "root:p:q").code());
      assertEquals(0, member.run("status").code());
    }
  }

  private static void post(Fixture member, String path, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + member.endpoint() + "/v3/auth/" + path))
            .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .build();
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      assertEquals(200, http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode());
    }
  }
}
