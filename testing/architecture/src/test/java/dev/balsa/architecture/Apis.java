package dev.balsa.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.regex.Pattern;

/** An ArchUnit condition that a class avoids certain types and members. */
final class Apis extends ArchCondition<JavaClass> {
  private final Pattern banned;

  private Apis(String reason, String... patterns) {
    super("avoid some APIs, because " + reason);
    this.banned = Pattern.compile(String.join("|", patterns));
  }

  /**
   * Returns the condition.
   *
   * @param patterns regular expressions for a whole qualified type name, or for {@code Type#member}
   */
  static ArchCondition<JavaClass> avoid(String reason, String... patterns) {
    return new Apis(reason, patterns);
  }

  @Override
  public void check(JavaClass type, ConditionEvents events) {
    for (var dependency : type.getDirectDependenciesFromSelf()) {
      if (banned.matcher(dependency.getTargetClass().getName()).matches()) {
        events.add(SimpleConditionEvent.violated(type, dependency.getDescription()));
      }
    }
    for (var access : type.getAccessesFromSelf()) {
      // A hashCode method may call hashCode, and an enum's generated valueOf calls Enum.valueOf.
      boolean delegates =
          switch (access.getOrigin().getName()) {
            case "hashCode" -> access.getName().startsWith("hash");
            case "valueOf" -> access.getName().equals("valueOf");
            default -> false;
          };
      String member = access.getTargetOwner().getName() + "#" + access.getName();
      if (!delegates && banned.matcher(member).matches()) {
        events.add(SimpleConditionEvent.violated(type, access.getDescription()));
      }
    }
  }
}
