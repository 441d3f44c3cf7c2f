package io.althing.compatibility;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The ensembles of tests that have an object for each server.
public final class SharedEnsembles {
    private static final Map<List<Integer>, Entry> BY_PORTS = new HashMap<>();

    private static final class Entry {
        private final Ensemble ensemble;
        private int users;

        private Entry(Ensemble ensemble) {
            this.ensemble = ensemble;
        }
    }

    private SharedEnsembles() {}

    /// Returns the ensemble with these ports, and makes it for the first user.
    ///
    /// @param timeoutMinMillis as for [Ensemble#create]
    public static synchronized Ensemble join(List<Integer> ports, int timeoutMinMillis) throws IOException {
        Entry entry = BY_PORTS.get(ports);
        if (entry == null) {
            entry = new Entry(Ensemble.create(ports, timeoutMinMillis));
            BY_PORTS.put(ports, entry);
        }
        entry.users++;
        return entry.ensemble;
    }

    /// The last user's call closes the ensemble.
    public static synchronized void leave(List<Integer> ports) {
        Entry entry = Objects.requireNonNull(BY_PORTS.get(ports));
        entry.users--;
        if (entry.users == 0) {
            BY_PORTS.remove(ports);
            entry.ensemble.close();
        }
    }
}
