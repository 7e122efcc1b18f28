package dev.balsa.kv.history;

import dev.balsa.kv.history.Marking.Marks;
import dev.balsa.kv.history.TableCopy.Plan;
import dev.balsa.kv.history.TableCopy.Source;
import dev.balsa.kv.table.Table;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.statefiles.NewFiles;
import dev.balsa.node.FileJob;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Plans which change tables to drop and which to copy. It changes no file. A version that is not
 * needed is never needed again, so the plans remain valid while the store changes.
 */
final class CleaningRound implements FileJob {
  /**
   * The outcome of a round.
   *
   * @param isComplete false if there was not enough memory for the marks of all chosen tables
   */
  record Result(List<Plan> plans, boolean isComplete) {}

  private final ChangeTables tables;
  private final long compactRevision;
  private final long targetBytes;
  private final Marking marking;
  private final TableSettings settings;
  private @Nullable Result planned;
  private volatile @Nullable Result result;

  /**
   * Creates a round.
   *
   * @param targetBytes the size to which the tables should shrink, or 0 to remove all garbage
   */
  CleaningRound(History history, Marking marking, long targetBytes, TableSettings settings) {
    this.tables = history.tables();
    this.compactRevision = history.compactRevision();
    this.marking = marking;
    this.targetBytes = targetBytes;
    this.settings = settings;
  }

  long compactRevision() {
    return compactRevision;
  }

  boolean removesAllGarbage() {
    return targetBytes == 0;
  }

  /** Returns null until the last step has ended. Thread-safe. */
  @Nullable Result result() {
    return result;
  }

  @Override
  public boolean step(NewFiles out) {
    if (marking.step(settings.stepBytes())) {
      return true;
    }
    if (planned == null) {
      planned = plan();
      if (planned.plans.stream().anyMatch(plan -> !plan.sources().isEmpty())) {
        return true;
      }
    }
    result = planned;
    return false;
  }

  private Result plan() {
    List<Marks> live =
        marking.tables().stream()
            .filter(marks -> marks.count > 0 || marks.span.last() >= compactRevision)
            .toList();
    Set<Table> liveTables = new HashSet<>(live.stream().map(marks -> marks.span.table()).toList());
    List<String> dead =
        tables.all().stream()
            .filter(table -> !liveTables.contains(table))
            .map(Table::fileName)
            .toList();
    List<Plan> plans = new ArrayList<>();
    if (!dead.isEmpty()) {
      plans.add(new Plan(List.of(), dead));
    }
    long bytes = liveTables.stream().mapToLong(Table::sizeBytes).sum();
    Set<Marks> chosen = new HashSet<>();
    boolean isComplete = true;
    for (Marks marks :
        live.stream().sorted(Comparator.comparingDouble(this::utilization)).toList()) {
      if (bytes > targetBytes && isComplete && isWorthCopying(marks)) {
        isComplete = marking.trySelect(marks);
        if (isComplete) {
          chosen.add(marks);
        }
        bytes -= Math.max(0, marks.span.table().sizeBytes() - marks.bytes);
      }
    }
    addCopies(live, chosen, plans);
    return new Result(plans, isComplete);
  }

  private double utilization(Marks marks) {
    return (double) marks.bytes / marks.span.table().sizeBytes();
  }

  /** The copy of a damaged table would fail, and the copies that follow it would never start. */
  private boolean isWorthCopying(Marks marks) {
    return marks.span.last() < compactRevision
        && !marks.span.table().isReported()
        && (removesAllGarbage() || utilization(marks) < 7.0 / 8)
        && marks.count < marks.span.table().count();
  }

  /** Plans one copy for each run of chosen neighbors that fits in a table. */
  private void addCopies(List<Marks> live, Set<Marks> chosen, List<Plan> plans) {
    List<Source> run = new ArrayList<>();
    long bytes = 0;
    for (Marks marks : live) {
      if (!run.isEmpty()
          && (!chosen.contains(marks) || bytes + marks.bytes > settings.tableBytes())) {
        plans.add(Plan.of(run));
        run.clear();
        bytes = 0;
      }
      if (chosen.contains(marks)) {
        run.add(new Source(marks.span, marks));
        bytes += marks.bytes;
      }
    }
    if (!run.isEmpty()) {
      plans.add(Plan.of(run));
    }
  }

  /** Ranks with a large copy, so that the merges of small key tables go first. */
  @Override
  public long remainingBytes() {
    return settings.tableBytes();
  }
}
