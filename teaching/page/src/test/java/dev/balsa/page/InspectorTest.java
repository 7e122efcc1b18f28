package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.BrowserTest;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clicks nodes and messages in free play, where the leader has just appended entry 3 in term 1. */
@BrowserTest
final class InspectorTest {
  private Chromium chromium;
  private String leader;

  @BeforeEach
  void write() throws IOException, InterruptedException {
    chromium = OpenPage.reload();
    chromium.emulateMedia("prefers-reduced-motion: reduce");
    chromium.open(BuiltPage.address() + "#free-play");
    leader =
        chromium.value("balsa.playback.state.members.find(each => each?.role === 'leader').id");
    chromium.value(
        "balsa.playback.act({ what: 'propose', one: %s, text: '{\"lunch\":\"rice\"}' })"
            .formatted(leader));
    advance(5_000);
  }

  @Test
  void leaderShowsItsFigure2State() throws InterruptedException {
    click("document.querySelector('.node.leader .disc')");
    assertThat(inspector())
        .contains("currentTerm 1 votedFor " + leader, "index 3, term 1", "commitIndex 2")
        .containsPattern("nextIndex\\[] (\\d: 4 ){4}matchIndex\\[] (\\d: 2 ){4}");
    advance(40_000);
    assertThat(inspector())
        .contains("commitIndex 3")
        .containsPattern("matchIndex\\[] (\\d: 3 ){4}");
    chromium.press("Escape");
    assertThat(chromium.value("document.getElementById('inspector').hidden")).isEqualTo("true");
  }

  @Test
  void messageShowsItsFieldsAndCanBeDropped() throws InterruptedException {
    String receiver = clickEntryInFlight();
    assertThat(inspector())
        .contains(
            "term 1 leaderId %s prevLogIndex 2 prevLogTerm 1".formatted(leader),
            "entries[] 3: lunch = rice (term 1) leaderCommit 2");
    chromium.value("(document.getElementById('drop-message').click(), balsa.playback.pause())");
    advance(14_000);
    assertThat(lackingTheEntry()).isEqualTo(receiver);
  }

  @Test
  void delayedMessageArrivesLaterAndLinkReproducesRun() throws IOException, InterruptedException {
    String receiver = clickEntryInFlight();
    chromium.value("(document.getElementById('delay-message').click(), balsa.playback.pause())");
    advance(14_000);
    assertThat(lackingTheEntry()).isEqualTo(receiver);
    assertThat(chromium.value("balsa.playback.state.flights.find(each => each.isDelayed).to"))
        .isEqualTo(receiver);
    advance(50_000);
    assertThat(lackingTheEntry()).isEmpty();

    chromium.value("document.getElementById('share').click()");
    String link = chromium.value("location.href");
    assertThat(link).contains(",delay,");
    chromium.open(link);
    assertThat(chromium.value("document.querySelector('.proof').textContent")).contains("same run");
  }

  /** Returns the receiver of the message. */
  private String clickEntryInFlight() throws InterruptedException {
    click("[...document.querySelectorAll('#ring .message rect')].at(-1)");
    return chromium.value("document.getElementById('inspected').textContent.at(-1)");
  }

  private String lackingTheEntry() throws InterruptedException {
    return chromium.value(
        "balsa.playback.state.members.filter(each => each?.last < 3).map(each => each.id)");
  }

  private void advance(int micros) throws InterruptedException {
    chromium.value(
        "(({ run }) => { run.advanceTo(run.end + %d); balsa.playback.showEnd(); })(balsa.playback)"
            .formatted(micros));
  }

  private void click(String element) throws InterruptedException {
    String place =
        chromium.value(
            "(r => `\"x\":${r.x + r.width / 2},\"y\":${r.y + r.height / 2}`)(%s.getBoundingClientRect())"
                .formatted(element));
    for (String type : new String[] {"mousePressed", "mouseReleased"}) {
      chromium.call(
          "Input.dispatchMouseEvent",
          "\"type\":\"%s\",\"button\":\"left\",\"clickCount\":1,%s".formatted(type, place));
    }
  }

  private String inspector() throws InterruptedException {
    return chromium.value("document.getElementById('inspector').innerText.replace(/\\s+/g, ' ')");
  }
}
