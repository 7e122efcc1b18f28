package dev.balsa.lab.grading;

import dev.balsa.lab.grading.ClassList.Entry;
import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.Student;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the rows of a class list to which the evidence assigns an upload. */
final class Matching {
  /** The outcome for one upload. */
  sealed interface Match {}

  /** The upload is that of these students; there are none if the lecturer has set it aside. */
  record Certain(List<Entry> rows) implements Match {}

  /** The lecturer must decide. */
  record Doubtful(String reason) implements Match {}

  private final ClassList list;
  private final Course course;

  /** The accounts that belong to each row alone. */
  private final Map<Entry, Set<String>> owning = new HashMap<>();

  /** The archives with each row's number, except those whose name fits only other rows. */
  private final Map<Entry, List<Graded>> numbered = new HashMap<>();

  private final Set<String> formerNames;

  /**
   * Collects the evidence.
   *
   * @param formerNames the {@link Names#sorted} names of the students who have left the list
   */
  Matching(ClassList list, Collection<Graded> uploads, Course course, Set<String> formerNames) {
    this.list = list;
    this.course = course;
    this.formerNames = formerNames;
    for (Graded graded : uploads) {
      for (Uploader account : graded.upload().uploader().accounts()) {
        for (Entry row : only(list.owners(account))) {
          owning.computeIfAbsent(row, _ -> new HashSet<>()).add(account.key());
        }
      }
      Student typed = graded.result().student();
      for (Entry row : list.identified(typed.srn())) {
        if (Names.confirms(row.name(), typed.name()) || list.fitting(typed.name()).isEmpty()) {
          numbered.computeIfAbsent(row, _ -> new ArrayList<>()).add(graded);
        }
      }
    }
  }

  private static List<Entry> only(Collection<Entry> rows) {
    return rows.size() == 1 ? List.copyOf(rows) : List.of();
  }

  private Student typed(Graded graded) {
    return graded.isReadable()
        ? graded.result().student()
        : course.studentIn(graded.upload().fileName());
  }

  Match of(Graded graded) {
    if (graded.isOtherFile()) {
      return new Certain(only(mentioned(graded)));
    }
    Uploader uploader = graded.upload().uploader();
    List<Entry> rows = new ArrayList<>();
    for (Uploader account : uploader.accounts()) {
      Set<Entry> owners = list.owners(account);
      if (owners.size() == 1) {
        rows.addAll(owners);
      } else if (!uploader.partners().isEmpty() || list.hasIds(account.platform())) {
        return new Doubtful("the account " + account.name() + " is not in exactly one row");
      }
    }
    Match match =
        rows.isEmpty()
            ? byNumberAndName(graded)
            : byAccount(graded, rows.stream().distinct().toList());
    if (match instanceof Certain(List<Entry> found)
        && uploader.hasListedName()
        && !list.named(uploader.name()).containsAll(found)) {
      return new Doubtful(
          "the account '%s' has another name than %s. For a group, write all numbers: A1 + A2"
              .formatted(uploader.name(), ClassList.labels(found)));
    }
    return match;
  }

  /** Returns the rows with the account of a file, or else with a name or number in its path. */
  private Collection<Entry> mentioned(Graded file) {
    String path = file.upload().path();
    Collection<Entry> rows = list.owners(file.upload().uploader());
    if (rows.isEmpty()) {
      rows =
          list.sharingWords(path).stream().filter(row -> Names.confirms(path, row.name())).toList();
    }
    return rows.isEmpty() ? list.identified(typed(file).srn()) : rows;
  }

  private Match byAccount(Graded graded, List<Entry> rows) {
    Student typed = typed(graded);
    Uploader account = graded.upload().uploader();
    boolean isByNameAlone =
        !list.hasIds(account.platform())
            && Collections.disjoint(rows, list.identified(typed.srn()));
    for (Entry row : rows) {
      if (owning.getOrDefault(row, Set.of()).size() > 1) {
        return new Doubtful("several accounts fit " + row.label());
      }
      if (isByNameAlone && formerNames.contains(Names.sorted(row.name()))) {
        return new Doubtful("an earlier list had a namesake of " + row.label());
      }
    }
    boolean fitsOwner = rows.stream().anyMatch(row -> Names.confirms(row.name(), typed.name()));
    for (Entry other : list.identified(typed.srn())) {
      // If the other student has uploaded the same run, the doubt is about the copy.
      boolean isOthers =
          !fitsOwner
              && Names.confirms(other.name(), typed.name())
              && numbered.getOrDefault(other, List.of()).stream()
                  .filter(each -> list.owners(each.upload().uploader()).contains(other))
                  .noneMatch(graded::sharesRunWith);
      boolean mayOwnAccount =
          !owning.containsKey(other)
              && (Names.confirms(other.name(), account.name())
                  || (isByNameAlone && Names.mayBeGarbled(other.name(), account.name())));
      if (!rows.contains(other) && (isOthers || mayOwnAccount)) {
        return new Doubtful(
            "the account fits %s, but the archive names %s"
                .formatted(ClassList.labels(rows), other.label()));
      }
    }
    return new Certain(rows);
  }

  private Match byNumberAndName(Graded graded) {
    Student typed = typed(graded);
    Set<Entry> rows = list.identified(typed.srn());
    if (typed.srn().isEmpty()) {
      return new Doubtful("the upload names no student: " + graded.result().fault());
    }
    if (rows.size() != 1) {
      return new Doubtful(
          (rows.isEmpty() ? "no row has" : "several rows have") + " the number " + typed.srn());
    }
    Entry row = rows.iterator().next();
    if (!list.hasNames()) {
      return new Doubtful("it is unclear which column of the list has the names; call it 'Name'");
    }
    String number = "the number is that of " + row.label();
    if (!Names.confirms(row.name(), typed.name())) {
      return new Doubtful(number + ", which does not confirm the name '" + typed.name() + "'");
    }
    for (Entry other : list.fitting(typed.name())) {
      if (!other.equals(row) && !numbered.containsKey(other)) {
        return new Doubtful(number + ", but the name also fits " + other.label());
      }
    }
    Set<String> accounts = new HashSet<>(owning.getOrDefault(row, Set.of()));
    for (Graded other : numbered.getOrDefault(row, List.of())) {
      String name = other.result().student().name();
      if (!graded.sharesRunWith(other) && !Names.sorted(name).equals(Names.sorted(typed.name()))) {
        return new Doubtful(number + ", but '" + name + "' has also submitted it");
      }
      accounts.add(other.upload().uploader().key());
    }
    Uploader account = graded.upload().uploader();
    Set<Entry> owners = list.owners(account);
    if (!owners.isEmpty() && !owners.contains(row)) {
      return new Doubtful("the archive names " + row.label() + ", but the account does not");
    }
    accounts.removeAll(List.of("", account.key()));
    return account.equals(Uploader.NONE) || accounts.isEmpty()
        ? new Certain(List.of(row))
        : new Doubtful("another account also has an upload for " + row.label());
  }

  /** Returns whether an upload names its student, but no row has that number, name or account. */
  boolean fitsNoRow(Graded graded) {
    Student typed = typed(graded);
    return !typed.srn().isEmpty()
        && list.identified(typed.srn()).isEmpty()
        && list.fitting(typed.name()).isEmpty()
        && graded.upload().uploader().accounts().stream()
            .allMatch(each -> list.owners(each).isEmpty() && list.named(each.name()).isEmpty());
  }

  /** Returns a suggestion for the lecturer, or none if two rows are equally likely. */
  List<Entry> likeliest(Graded graded) {
    Student typed = typed(graded);
    Uploader account = graded.upload().uploader();
    String text = graded.isReadable() ? typed.name() : graded.upload().path();
    Map<Entry, Integer> scores = new HashMap<>();
    list.owners(account).forEach(row -> scores.merge(row, 100, Integer::sum));
    list.identified(typed.srn()).forEach(row -> scores.merge(row, 1, Integer::sum));
    for (String word : Set.copyOf(Names.words(text))) {
      list.sharingWords(word).forEach(row -> scores.merge(row, 2, Integer::sum));
    }
    scores.replaceAll((row, score) -> Names.confirms(row.name(), text) ? score + 10 : score);
    int best = scores.values().stream().reduce(0, Math::max);
    scores.values().removeIf(score -> score < best);
    return only(scores.keySet());
  }
}
