package dev.balsa.launcher.hostile;

import static dev.balsa.launcher.hostile.CaseFailed.unless;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The surroundings. Each case gets a place of its own and fails with the broken expectation. */
final class Cases {
  private static final int KIB = 1024;

  /** No process reads this pipe, and it is full before the member prints its first line. */
  private static final String FULL_PIPE = "head -c 65536 /dev/zero;";

  private Cases() {}

  /** A member that is full refuses, goes on reading, ends, and starts again with all it has. */
  static void smallHeap(Place place) throws IOException, InterruptedException, CaseFailed {
    place.environment.put("BALSA_JAVA_OPTS", "-Xmx64m");
    Member member = new Member(place, "data");
    Process process = member.start("", "first");
    String value = "v".repeat(50 * KIB);
    long written = 0;
    try (PlainClient client = member.client()) {
      PlainClient.Reply reply = client.put("data/0", value);
      while (reply.isDone()) {
        written++;
        unless(written < 64 * KIB / 50, "the member takes more than its heap can hold");
        reply = client.put("data/" + written, value);
      }
      unless(
          reply.status() == 429 && reply.body().contains("database space exceeded"),
          "after " + written + " values the member answers " + reply);
      unless(client.get("data/0").isDone(), "a full member does not answer reads");
      // Twice the heap, so old revisions must give way.
      for (int i = 0; i < 128 * KIB / 50; i++) {
        reply = client.put("data/" + i % written, value);
        unless(reply.isDone(), "a full member answers overwrite " + i + " with " + reply);
      }
    }
    unless(written > 20, "only " + written + " values of 50 KiB fit");
    Place.stop(process);

    member.start("", "second");
    try (PlainClient client = member.client()) {
      long found = client.count("data/");
      unless(found == written, written + " values were acknowledged, " + found + " are there");
      unless(client.delete("data/0").isDone(), "a full member does not delete");
    }
  }

  /** Clients that only hold their connections do not keep the log from its next segment. */
  static void fewDescriptors(Place place) throws IOException, InterruptedException, CaseFailed {
    Member member = new Member(place, "data");
    Process process = member.start("ulimit -n 64;", "member");
    List<Socket> idle = new ArrayList<>();
    try {
      for (int i = 0; i < 100; i++) {
        idle.add(new Socket(InetAddress.getLoopbackAddress(), member.clientPort));
      }
      String value = "v".repeat(KIB * KIB);
      for (int i = 0; i < 40; i++) { // more than two segments
        Waiting.until(
            "write " + i,
            () -> {
              unless(process.isAlive(), "the member ended");
              try (PlainClient client = member.client()) {
                return client.put("key", value).isDone();
              }
            });
      }
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
    member.awaitReady(process);
  }

  /** Three members elect, write and end although no process reads their output. */
  static void consoleThatIsNeverRead(Place place)
      throws IOException, InterruptedException, CaseFailed {
    List<Member> members = Member.cluster(place, 3);
    List<Process> processes = new ArrayList<>();
    for (Member member : members) {
      processes.add(member.start(FULL_PIPE, Redirect.PIPE));
    }
    // Members of another cluster try to connect, so that there is something to print.
    Member stranger = members.getFirst().stranger();
    processes.add(stranger.start("", Redirect.DISCARD));
    for (int i = 0; i < members.size(); i++) {
      members.get(i).awaitReady(processes.get(i));
    }
    try (PlainClient client = members.getLast().client()) {
      unless(client.put("key", "value").isDone(), "a write is refused");
    }
    for (Process process : processes) {
      Place.stop(process);
    }
  }

  /** Texts and folders outside ASCII stay unchanged under every locale. */
  static void noLocale(Place place) throws IOException, InterruptedException, CaseFailed {
    place.environment.clear();
    Member member = new Member(place, "daten ü");
    Process process = member.start("", "first");
    String endpoint = "127.0.0.1:" + member.clientPort;
    place.environment.put("LC_ALL", "C");
    String set = place.run("set", "--endpoints", endpoint, "name", "café 名前");
    unless(set.equals("OK\n0"), "set says " + set);
    try (PlainClient client = member.client()) {
      String stored = client.get("name").body();
      unless(stored.contains(PlainClient.coded("café 名前")), "stored is " + stored);
    }
    Place.stop(process);

    member.start("", "second");
    place.environment.clear();
    String got = place.run("get", "--endpoints", endpoint, "name");
    unless(got.equals("café 名前\n0"), "get says " + got);
    try (Stream<Path> files = Files.list(place.folder)) {
      List<String> names = files.map(file -> file.getFileName().toString()).toList();
      unless(names.equals(List.of("daten ü")), "there are unexpected folders: " + names);
    }
  }

  /** A copy that may not be written starts, also for people with a CDPATH. */
  static void readOnlyCheckout(Place place) throws IOException, InterruptedException, CaseFailed {
    place.environment.put("CDPATH", ".:" + place.folder);
    String version = place.run("--version");
    unless(version.matches("balsa \\S+\n0"), "--version says " + version);
  }

  /** One member of a cluster, with its ports. */
  private record Member(
      Place place, int id, String members, int clientPort, String name, String data) {
    Member(Place place, String data) throws IOException {
      this(place, 1, "1=127.0.0.1:" + Place.freePort(), Place.freePort(), "hostile", data);
    }

    static List<Member> cluster(Place place, int size) throws IOException {
      List<String> addresses = new ArrayList<>();
      for (int id = 1; id <= size; id++) {
        addresses.add(id + "=127.0.0.1:" + Place.freePort());
      }
      List<Member> members = new ArrayList<>();
      for (int id = 1; id <= size; id++) {
        String all = String.join(",", addresses);
        members.add(new Member(place, id, all, Place.freePort(), "hostile", "data-" + id));
      }
      return members;
    }

    /** A member of another cluster that believes to find its own members where these are. */
    Member stranger() throws IOException {
      String all = members + ",9=127.0.0.1:" + Place.freePort();
      return new Member(place, 9, all, Place.freePort(), "strangers", "data-9");
    }

    /** Starts it and waits until it answers; its output goes to a file beside the folder. */
    Process start(String prologue, String output)
        throws IOException, InterruptedException, CaseFailed {
      File file = place.folder.resolveSibling(output + ".log").toFile();
      Process process = start(prologue, Redirect.to(file));
      awaitReady(process);
      return process;
    }

    Process start(String prologue, Redirect output) throws IOException {
      return place.start(
          prologue,
          output,
          "node",
          "--id",
          String.valueOf(id),
          "--members",
          members,
          "--client",
          "127.0.0.1:" + clientPort,
          "--cluster",
          name,
          "--data-dir",
          data);
    }

    void awaitReady(Process process) throws InterruptedException, CaseFailed {
      Waiting.until(
          "member " + id + " is ready",
          () -> {
            unless(process.isAlive(), "member " + id + " ended");
            try (PlainClient client = client()) {
              return client.isReady();
            }
          });
    }

    PlainClient client() throws IOException {
      return new PlainClient(clientPort);
    }
  }
}
