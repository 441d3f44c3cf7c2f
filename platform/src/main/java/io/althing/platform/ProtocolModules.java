package io.althing.platform;

import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;

/// Finds the [ProtocolModule]s on the class path. All code that depends on which protocols exist
/// uses this list.
public final class ProtocolModules {
    private static final List<ProtocolModule> INSTALLED = load();

    private ProtocolModules() {}

    /// Returns all installed modules, whether or not they are turned on, sorted by name.
    public static List<ProtocolModule> installed() {
        return INSTALLED;
    }

    private static List<ProtocolModule> load() {
        Map<String, ProtocolModule> byName = new TreeMap<>();
        for (ProtocolModule module : ServiceLoader.load(ProtocolModule.class, ProtocolModule.class.getClassLoader())) {
            String name = module.name();
            if (!name.matches("[a-z][a-z0-9]*") || byName.put(name, module) != null) {
                throw new IllegalStateException(
                        "protocol module " + module.getClass().getName() + " has the name \"" + name
                                + "\", which is taken or not in lower-case letters and digits");
            }
        }
        return List.copyOf(byName.values());
    }
}
