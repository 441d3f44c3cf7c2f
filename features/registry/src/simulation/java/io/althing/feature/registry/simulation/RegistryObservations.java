package io.althing.feature.registry.simulation;

import io.althing.feature.registry.state.RegistryRequest;
import io.althing.simulation.workload.RecordedRenewals;
import io.althing.store.command.Command;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.TreeMap;

/// Records the requests and renewals of the clients of [RegistryWorkload].
public final class RegistryObservations {
    /// The name of an instance that must never be registered, because each request for it also has
    /// an operation that fails.
    public static final String REFUSED = "refused";

    @SuppressWarnings("IdentityHashMapUsage") // Comparing large bodies by content would be slow.
    private final Map<Command, RegistryRequest> requests = new IdentityHashMap<>();

    private final Map<Long, RecordedRenewals> leases = new TreeMap<>();
    private final Map<String, RecordedRenewals> checks = new TreeMap<>();
    private long clearedNanos = Long.MAX_VALUE;

    /// Returns the requests, keyed by the command that carried them.
    public Map<Command, RegistryRequest> requests() {
        return requests;
    }

    /// Returns the renewals of the owners' leases, keyed by lease id.
    public Map<Long, RecordedRenewals> leases() {
        return leases;
    }

    /// Returns the times at which health was reported, keyed by the name of the check.
    public Map<String, RecordedRenewals> checks() {
        return checks;
    }

    /// Records that a client starts deleting all nodes at this time.
    void clears(long nanos) {
        clearedNanos = Math.min(clearedNanos, nanos);
    }

    public long clearedNanos() {
        return clearedNanos;
    }
}
