package dev.balsa.simulator.explorer;

import java.util.ArrayList;
import java.util.List;

/**
 * Runs the explorer for the tests of planted bugs. This class is reloaded for each mutant, so its
 * interface uses only JDK types.
 */
public final class MutantRuns {
  private MutantRuns() {}

  /**
   * Searches all models at cost 1 and then continues with some, always with the lowest cost first.
   * A model is skipped if the mutant cannot play its start scenario.
   *
   * @param deeper the names of the models that continue
   * @param statesMax the limit for each model
   * @param progressCostMax the cost up to which progress is checked
   * @return the model, the cost, the reason and the scenario of the first violation, or an empty
   *     list
   */
  public static List<String> search(List<String> deeper, int statesMax, int progressCostMax) {
    List<Model> continued = deeper.stream().map(Models::named).toList();
    List<Explorer> explorers = new ArrayList<>();
    for (Model model : Models.ALL) {
      try {
        explorers.add(new Explorer(model, statesMax, progressCostMax));
      } catch (Violation violation) {
        return List.of(model.name(), "0", violation.reason(), "");
      } catch (Scenario.ImpossibleLineException e) {
        System.out.println("skipping " + model + ": " + e.getMessage());
      }
    }
    while (!explorers.isEmpty()) {
      Explorer explorer = explorers.removeFirst();
      try {
        if (explorer.deepen()
            && explorer.cost() < VisitedStates.BUDGET_MAX
            && continued.contains(explorer.model())) {
          explorers.addLast(explorer);
        }
      } catch (Violation violation) {
        String cost = Integer.toString(explorer.cost());
        return List.of(explorer.model().name(), cost, violation.reason(), violation.scenario());
      }
    }
    return List.of();
  }

  /** Plays a scenario, and returns the reason of its violation or an empty string. */
  public static String replay(String model, String scenario) {
    try {
      Scenario.play(Models.named(model), scenario);
      return "";
    } catch (Violation violation) {
      return violation.reason();
    }
  }
}
