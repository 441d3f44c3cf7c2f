package io.althing.platform.feature;

import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;

/// The features on the class path.
public final class Features {
    private static final List<Feature> INSTALLED = load();

    private Features() {}

    /// Returns all features, ordered by name.
    public static List<Feature> installed() {
        return INSTALLED;
    }

    /// Returns the state machines of all features, with which a store is opened.
    ///
    /// @throws IllegalArgumentException if two of them have the same number or name
    public static StateMachineModules stateMachines() {
        return StateMachineModules.of(INSTALLED.stream()
                .flatMap(feature -> feature.stateMachines().stream())
                .toArray(StateMachineModule[]::new));
    }

    private static List<Feature> load() {
        Map<String, Feature> byName = new TreeMap<>();
        // The loader of the interface, not that of the thread: both must know the same interface.
        for (Feature feature : ServiceLoader.load(Feature.class, Feature.class.getClassLoader())) {
            String name = feature.name();
            if (!name.matches("[a-z][a-z0-9]*") || byName.put(name, feature) != null) {
                throw new IllegalStateException("feature " + feature.getClass().getName() + " has the name \"" + name
                        + "\", which is taken or not in lower-case letters and digits");
            }
        }
        return List.copyOf(byName.values());
    }
}
