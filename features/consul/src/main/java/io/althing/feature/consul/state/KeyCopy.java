package io.althing.feature.consul.state;

import static io.althing.feature.consul.state.ConsulTables.ENTRIES;
import static io.althing.feature.consul.state.ConsulTables.LAST_CHANGES;
import static io.althing.feature.consul.state.ConsulTables.SESSIONS;

import io.althing.feature.consul.state.ConsulTables.Change;
import io.althing.feature.consul.state.ConsulTables.Content;
import io.althing.platform.state.StandInLeases;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Executes a [ConsulRequest.CopyKeys].
final class KeyCopy {
    private static final String OWNER = "althing-migration";

    private KeyCopy() {}

    static void execute(ConsulRequest.CopyKeys request, Workspace keys) {
        // The initial data of a cluster has no locks, and so needs no lease.
        boolean isInitial = keys.featureLevel() >= FeatureLevel.THIRD
                && request.lease() == 0
                && request.keys().stream().allMatch(key -> key.copy() == ConsulRequest.Copy.FREE);
        if (!isInitial) {
            requireLease(request.lease(), keys);
        }
        request.keys().forEach(key -> copy(key, request.lease(), keys));
    }

    static void requireLease(long lease, Workspace keys) {
        if (!StandInLeases.mayBeLease(lease) || !keys.hasLease(lease)) {
            throw ConsulResponse.Reason.NO_SUCH_SESSION.because("the lease of the migration does not exist");
        }
    }

    /// Copies a key unless the cluster has it already. Such a copy would only change its index.
    static void copyIfChanged(ConsulRequest.CopiedKey key, long lease, Workspace keys) {
        Content before = ENTRIES.get(keys, key.key());
        boolean isNeeded = switch (key.copy()) {
            case FREE -> !content(key, null).equals(before);
            case STAND_IN -> !content(key, ConsulView.sessionOfStandIns(lease)).equals(before);
            // If the session here has ended, the source has only a stand-in that is about to end.
            case KEEP_LOCK ->
                before != null
                        && before.session() != null
                        && !content(key, before.session()).equals(before);
            case DELETE, UNLOCK_STAND_IN, DELETE_STAND_IN -> true;
        };
        if (isNeeded) {
            copy(key, lease, keys);
        }
    }

    private static Content content(ConsulRequest.CopiedKey key, @Nullable UUID session) {
        return new Content(key.value(), key.flags(), key.lockIndex(), session);
    }

    private static void copy(ConsulRequest.CopiedKey key, long lease, Workspace keys) {
        UUID own = ConsulView.sessionOfStandIns(lease);
        Content before = Objects.requireNonNullElse(ENTRIES.get(keys, key.key()), Content.NONE);
        switch (key.copy()) {
            case FREE -> put(key, null, keys);
            case KEEP_LOCK -> put(key, before.session(), keys);
            case STAND_IN -> {
                if (!SESSIONS.contains(keys, own)) {
                    var session = new ConsulSession(
                            own, lease, OWNER, OWNER, List.of(), List.of(), Duration.ZERO, false, Duration.ZERO);
                    SESSIONS.put(keys, own, session, lease);
                    LAST_CHANGES.add(keys, Change.SESSIONS);
                }
                ConsulTables.LOCK_DELAYS.delete(keys, key.key());
                put(key, own, keys);
            }
            case DELETE -> new KvWriter(keys).delete(key.key());
            case UNLOCK_STAND_IN -> {
                if (own.equals(before.session())) {
                    ENTRIES.put(keys, key.key(), before.released());
                }
            }
            case DELETE_STAND_IN -> {
                if (own.equals(before.session())) {
                    new KvWriter(keys).delete(key.key());
                }
            }
        }
    }

    private static void put(ConsulRequest.CopiedKey key, @Nullable UUID session, Workspace keys) {
        ENTRIES.put(keys, key.key(), content(key, session), ConsulModule.leaseOf(session, keys));
    }
}
