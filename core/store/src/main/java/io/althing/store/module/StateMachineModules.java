package io.althing.store.module;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state machine modules of a member, by number. Immutable.
public final class StateMachineModules {
    public static final StateMachineModules NONE = of();

    private static final int NUMBER_MAX = 255;

    private final List<StateMachineModule> all;

    private StateMachineModules(List<StateMachineModule> all) {
        this.all = all;
    }

    /// Creates the set of the given modules.
    ///
    /// @throws IllegalArgumentException if a number is not from 1 to 255, or if two modules have
    ///     the same number or name
    public static StateMachineModules of(StateMachineModule... modules) {
        var sorted = new ArrayList<>(List.of(modules));
        sorted.sort(Comparator.comparingInt(StateMachineModule::number));
        for (int i = 0; i < sorted.size(); i++) {
            var module = sorted.get(i);
            if (module.number() < 1 || module.number() > NUMBER_MAX) {
                throw new IllegalArgumentException("state machine module " + describe(module)
                        + " cannot be used: choose a number from 1 to " + NUMBER_MAX);
            }
            for (StateMachineModule other : sorted.subList(0, i)) {
                if (other.number() == module.number() || other.name().equals(module.name())) {
                    throw new IllegalArgumentException("state machine modules " + describe(other) + " and "
                            + describe(module) + " have the same number or name: remove one of them from the class"
                            + " path");
                }
            }
        }
        return new StateMachineModules(List.copyOf(sorted));
    }

    private static String describe(StateMachineModule module) {
        return module.name() + " (number " + module.number() + ", "
                + module.getClass().getName() + ")";
    }

    /// Returns the modules, sorted by number.
    public List<StateMachineModule> all() {
        return all;
    }

    /// Returns the numbers of the modules in ascending order.
    public List<Integer> numbers() {
        return all.stream().map(StateMachineModule::number).toList();
    }

    /// Returns the module with this number, or null if this member does not have it.
    public @Nullable StateMachineModule find(int number) {
        for (StateMachineModule module : all) {
            if (module.number() == number) {
                return module;
            }
        }
        return null;
    }
}
