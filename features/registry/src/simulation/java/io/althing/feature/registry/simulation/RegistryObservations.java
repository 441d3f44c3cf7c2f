package io.althing.feature.registry.simulation;

import io.althing.feature.registry.state.RegistryRequest;
import io.althing.simulation.workload.RecordedRenewals;
import io.althing.store.command.Command;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.TreeMap;

/// What the clients of [RegistryWorkload] requested and renewed.
public final class RegistryObservations {
    /// The name of an instance that is never registered: each request for it has an operation that fails.
    public static final String REFUSED = "refused";

    @SuppressWarnings("IdentityHashMapUsage") // Comparing large bodies by content would be slow.
    private final Map<Command, RegistryRequest> requests = new IdentityHashMap<>();

    private final Map<Long, RecordedRenewals> leases = new TreeMap<>();
    private final Map<String, RecordedRenewals> checks = new TreeMap<>();
    private long clearedNanos = Long.MAX_VALUE;

    /// The requests, by the command that was sent.
    public Map<Command, RegistryRequest> requests() {
        return requests;
    }

    /// The leases of owners, by id.
    public Map<Long, RecordedRenewals> leases() {
        return leases;
    }

    /// The reports of health, by the name of the check.
    public Map<String, RecordedRenewals> checks() {
        return checks;
    }

    /// From this moment on a client deletes all nodes.
    void clears(long nanos) {
        clearedNanos = Math.min(clearedNanos, nanos);
    }

    public long clearedNanos() {
        return clearedNanos;
    }
}
