package dev.balsa.simulator.marks;

import dev.balsa.node.RequestException;
import java.util.List;
import java.util.Optional;

/** The rare events that the simulator itself sees, beside those that the core notes. */
public final class SimMarks {
  public static final String KILLED_WHILE_WRITING = "process killed while its disk worked";
  public static final String KILLED_WHILE_STARTING = "process killed while it recovered";
  public static final String LEADER_KILLED = "leader killed";
  public static final String POWER_CUT = "power cut";
  public static final String POWER_CUT_TORE = "power cut tore a write";
  public static final String POWER_CUT_OF_ALL = "power cut of all machines";
  public static final String RECOVERED_MORE = "recovered more than was certain";
  public static final String RECOVERED_LONG = "recovered a log of more than one segment";
  public static final String JOURNAL_REDONE = "journal wrote again what a log had synced";
  public static final String JOURNAL_SHORTENED = "journal begins after what the logs have synced";
  public static final String READ_AT_COMPACTION = "read at the revision of a compaction";
  public static final String KEY_LEASE_EXPIRED = "lease of keys expired";
  public static final String USER_PERMITTED = "write of a user permitted";
  public static final String USER_DENIED = "write of a user denied";
  public static final String WATCH_AHEAD = "watch resumed at a member that is behind it";
  public static final String WATCH_RESUMED = "watch resumed from the history";
  public static final String WATCH_COMPACTED = "watch ended by a compaction";
  public static final String STOPPED = "node stopped on purpose";
  public static final String DISK_FAILED = "node gave up, its disk failed";
  public static final String DISK_FULL = "disk full, the node waits for room";
  public static final String DISK_HAS_ROOM = "disk has room again";
  public static final String STARTED_FULL = "started on a full disk";
  public static final String BENT_STATE = "state machine did something else than others";
  public static final String DIVERGENCE_UNDECIDED = "states differ, no majority is known to agree";
  public static final String DIVERGENCE_FOUND =
      "node stopped, its state differs from that of a majority";
  public static final String START_FAILED = "start failed, the disk did not work";
  public static final String DISK_HUNG = "disk hung";
  public static final String SUCCESSOR_DIES = "a leader died while the one before it came back";
  public static final String LEADER_PAUSED = "leader paused";
  public static final String PARTITIONED = "members fell apart";
  public static final String ONE_WAY = "one direction cut";
  public static final String CLOGGED = "messages held up";
  public static final String CONNECTION_BROKEN = "connection broken and noticed";
  public static final String OLD_CONNECTION = "message arrived over an old connection";
  public static final String MESSAGE_LOST = "message lost";
  public static final String MESSAGE_DOUBLED = "message doubled";
  public static final String MESSAGE_OVERTAKEN = "message overtaken by a later one";
  public static final String HEARTBEAT_OVERTOOK = "heartbeat overtook entries on a full link";
  public static final String MESSAGE_LATE = "message held up for long";
  public static final String CORE_VISITED = "core turned by the thread that brought it mail";
  public static final String WRITE_OVERTAKEN = "core took turns while its disk worked";
  public static final String PROPOSAL_UNKNOWN = "proposal ended unknown";
  static final String PROPOSAL_LOST = "proposal lost to another leader's entry";
  static final String PROPOSAL_WITHOUT_LEADER = "proposal found no leader in time";
  static final String PROPOSAL_OVERLOADED = "proposal refused, overloaded";
  static final String PROPOSAL_WITHOUT_SPACE = "proposal refused, disks are full";
  public static final String READ_NOT_DONE = "read not done";
  public static final String EXPIRED_BEFORE_PROPOSAL =
      "request timed out before anything was proposed";
  public static final String EXPIRED_AFTER_PROPOSAL = "request timed out after its proposal";
  public static final String EXPIRED_AFTER_APPLIED =
      "request timed out while its answer was written";
  public static final String WORK_DROPPED = "work dropped, its client was answered";
  public static final String NO_ROOM_FOR_ANSWER = "no room for a long answer";
  public static final String HANDED_OVER = "leadership handed over";
  public static final String NOT_HANDED_OVER = "leadership not handed over";
  public static final String MEMBERS_CHANGED = "change of the members came to its end";
  public static final String MEMBERS_NOT_CHANGED = "change of the members not done";
  public static final String MEMBERS_UNKNOWN = "change of the members ended unknown";
  public static final String MEMBER_REMOVED = "node stopped, the cluster has removed it";
  public static final String STALENESS_TOLD = "stale read says how stale";
  public static final String STALENESS_UNKNOWN = "stale read cannot say how stale";
  public static final String UNKNOWN_APPLIED = "proposal of unknown outcome applied after all";
  public static final String SESSION_REPEATED =
      "command of a session came again, answered from the first";
  public static final String SESSION_GIVEN_UP = "command of a session came after it was given up";
  public static final String SESSION_EXPIRED = "command found its session expired";
  public static final String SESSION_OUT_OF_ORDER = "command of a session came before its turn";
  public static final String SESSION_UNKNOWN = "command of a session ended unknown";
  public static final String SESSIONS_RESTORED = "open sessions restored from a snapshot";

  public static final String SNAPSHOT_REUSED =
      "chunks of a snapshot taken from an older one, not sent";

  public static final String WITNESS_LEADS = "witness leads";
  static final String WITNESS_ASKED = "write refused by a witness";
  public static final String WITNESS_GOT_SNAPSHOT = "witness got a snapshot of what its log holds";
  public static final String FELL_ASLEEP = "group fell asleep at a member";
  public static final String WOKE = "member woke by itself, or because a connection broke";
  public static final String WOKE_BY_MESSAGE = "member woke by a message";
  public static final String WOKE_BY_REQUEST = "member woke by a request";
  public static final String WOKE_WITHOUT_LEADER = "sleeping group elected another leader";
  public static final String WIPED = "data directory wiped";
  public static final String ENTRIES_LOST = "node stopped, it lacks entries that it acknowledged";
  public static final String WRONG_LIST = "wiped directory started with another list of members";
  public static final String OTHER_BEGINNING = "member refused, its first start had another list";
  public static final String PLACE_MADE = "known peer forgotten, all places were taken";
  public static final String COPY_REFUSED = "copy of a directory refused, the original lives";
  public static final String SET_ASIDE = "lost past set aside, a successor begins";
  public static final String KNOCKED = "successor heard knocking";
  public static final String PROVISIONAL = "successor let in provisionally";
  public static final String JOIN_REQUESTED_EARLY =
      "successor joinRequested, the former one was heard lately";
  public static final String READMITTED = "successor has the place of its former self";
  public static final String NOT_READMITTED = "successor not let in yet";
  public static final String DAMAGE_FOUND_RUNNING = "damage found by a running node";
  public static final String OLD_DIRECTORY_REFUSED = "old directory put back, refused by a peer";
  public static final String DAMAGE_UNREAD = "damage never read";
  public static final String FLIP_NOTICED = "flipped bits noticed";
  public static final String ZEROS_NOTICED = "zeroed page noticed";
  public static final String PHANTOM_NOTICED = "lost write noticed";
  public static final String MISDIRECTED_NOTICED = "misdirected write noticed";

  /** All marks. */
  public static final List<String> ALL =
      List.of(
          KILLED_WHILE_WRITING,
          KILLED_WHILE_STARTING,
          LEADER_KILLED,
          POWER_CUT,
          POWER_CUT_TORE,
          POWER_CUT_OF_ALL,
          RECOVERED_MORE,
          RECOVERED_LONG,
          JOURNAL_REDONE,
          JOURNAL_SHORTENED,
          READ_AT_COMPACTION,
          KEY_LEASE_EXPIRED,
          USER_PERMITTED,
          USER_DENIED,
          WATCH_AHEAD,
          WATCH_RESUMED,
          WATCH_COMPACTED,
          STOPPED,
          DISK_FAILED,
          DISK_FULL,
          DISK_HAS_ROOM,
          STARTED_FULL,
          BENT_STATE,
          DIVERGENCE_UNDECIDED,
          DIVERGENCE_FOUND,
          START_FAILED,
          DISK_HUNG,
          SUCCESSOR_DIES,
          LEADER_PAUSED,
          PARTITIONED,
          ONE_WAY,
          CLOGGED,
          CONNECTION_BROKEN,
          OLD_CONNECTION,
          MESSAGE_LOST,
          MESSAGE_DOUBLED,
          MESSAGE_OVERTAKEN,
          HEARTBEAT_OVERTOOK,
          MESSAGE_LATE,
          CORE_VISITED,
          WRITE_OVERTAKEN,
          PROPOSAL_UNKNOWN,
          PROPOSAL_LOST,
          PROPOSAL_WITHOUT_LEADER,
          PROPOSAL_OVERLOADED,
          PROPOSAL_WITHOUT_SPACE,
          READ_NOT_DONE,
          EXPIRED_BEFORE_PROPOSAL,
          EXPIRED_AFTER_PROPOSAL,
          EXPIRED_AFTER_APPLIED,
          WORK_DROPPED,
          NO_ROOM_FOR_ANSWER,
          HANDED_OVER,
          NOT_HANDED_OVER,
          MEMBERS_CHANGED,
          MEMBERS_NOT_CHANGED,
          MEMBERS_UNKNOWN,
          MEMBER_REMOVED,
          STALENESS_TOLD,
          STALENESS_UNKNOWN,
          UNKNOWN_APPLIED,
          SESSION_REPEATED,
          SESSION_GIVEN_UP,
          SESSION_EXPIRED,
          SESSION_OUT_OF_ORDER,
          SESSION_UNKNOWN,
          SESSIONS_RESTORED,
          SNAPSHOT_REUSED,
          WITNESS_LEADS,
          WITNESS_ASKED,
          WITNESS_GOT_SNAPSHOT,
          FELL_ASLEEP,
          WOKE,
          WOKE_BY_MESSAGE,
          WOKE_BY_REQUEST,
          WOKE_WITHOUT_LEADER,
          WIPED,
          WRONG_LIST,
          OTHER_BEGINNING,
          PLACE_MADE,
          COPY_REFUSED,
          SET_ASIDE,
          KNOCKED,
          PROVISIONAL,
          JOIN_REQUESTED_EARLY,
          READMITTED,
          NOT_READMITTED,
          DAMAGE_FOUND_RUNNING,
          OLD_DIRECTORY_REFUSED,
          DAMAGE_UNREAD,
          FLIP_NOTICED,
          ZEROS_NOTICED,
          PHANTOM_NOTICED,
          MISDIRECTED_NOTICED);

  private SimMarks() {}

  /** The mark for a write that a node refuses. */
  public static Optional<String> ofRefusedWrite(RequestException.NotDone.Reason reason) {
    return switch (reason) {
      case LOST -> Optional.of(PROPOSAL_LOST);
      case NO_LEADER -> Optional.of(PROPOSAL_WITHOUT_LEADER);
      case OVERLOADED -> Optional.of(PROPOSAL_OVERLOADED);
      case NO_SPACE -> Optional.of(PROPOSAL_WITHOUT_SPACE);
      case NOT_LEADER -> Optional.of(WITNESS_ASKED);
      case TOO_LARGE, SESSION_EXPIRED, REFUSED, OLDER_MEMBER, STOPPED -> Optional.empty();
    };
  }
}
