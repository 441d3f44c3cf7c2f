package io.althing.platform.secret;

import io.althing.platform.ProtocolContext;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestException;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Compares a member's master keys with the data keys that the cluster stores. It reports each
/// master key that is wrong or missing, and keeps the member from encrypting data that the other
/// members could not read. Thread-safe.
///
/// The check tries to decrypt some of the stored data keys. The alternative, a stored table with
/// the fingerprints of all master keys, was rejected. It would need a log entry before the first
/// secret, and would still demand a master key after its last data was gone.
public final class MasterKeyCheck implements MetricsSource {
    private static final System.Logger LOG = System.getLogger(MasterKeyCheck.class.getName());
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// The number of data keys that are tried for each feature and master key. Each try may call
    /// another system.
    private static final int SAMPLES_MAX = 4;

    /// Why a master key cannot decrypt the data of some features.
    private record Problem(String features, String reason) {}

    private record CurrentKey(String name, String fingerprint) {}

    private final @Nullable MasterKeys own;
    private final Supplier<List<StoredDataKey>> stored;

    /// Some of the stored data keys, by the name of their master key.
    private volatile Map<String, List<StoredDataKey>> samples = Map.of();

    private volatile Map<String, Problem> problems = Map.of();
    private volatile @Nullable CurrentKey currentKey;
    private volatile boolean hasChecked;

    // The following fields are used only on the thread of the timers.
    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
    private long dueNanos = System.nanoTime();

    /// @param own the member's master keys; null if it has none
    /// @param stored reads the data keys from the member's state
    public MasterKeyCheck(@Nullable MasterKeys own, Supplier<List<StoredDataKey>> stored) {
        this.own = own;
        this.stored = stored;
    }

    /// Returns the member's master keys, or null if it has none. They refuse to encrypt with a key
    /// that the cluster's data contradicts.
    public @Nullable MasterKeys guardedKeys() {
        return own == null ? null : new GuardedKeys(own);
    }

    /// Runs the check as soon as the member has caught up, and then once a minute, until the result
    /// is cancelled. Call this method only once.
    public Future<?> schedule(ProtocolContext context) {
        Runnable runIfDue = () -> {
            if (running.isDone()
                    && System.nanoTime() - dueNanos >= 0
                    && context.member().isCaughtUp()) {
                dueNanos = System.nanoTime() + PERIOD_NANOS;
                running = CompletableFuture.runAsync(this::check, context.blockingExecutor());
                Background.logFailure(running);
            }
        };
        return Background.scheduleWithFixedDelay(context.timers(), runIfDue, 1, 1, TimeUnit.SECONDS);
    }

    /// Tries to decrypt samples of the stored data keys, and logs each new problem. May block.
    void check() {
        try {
            readSamples();
        } catch (RequestException _) {
            // The member is stopping or is installing a snapshot.
            return;
        }
        var found = new TreeMap<String, Problem>();
        samples.forEach((masterKey, dataKeys) -> {
            var reasons = new TreeMap<String, String>();
            for (StoredDataKey each : dataKeys) {
                if (whyUnreadable(each) instanceof String reason) {
                    reasons.put(each.feature(), reason);
                }
            }
            if (!reasons.isEmpty()) {
                found.put(
                        masterKey,
                        new Problem(
                                String.join(", ", reasons.keySet()),
                                reasons.firstEntry().getValue()));
            }
        });
        found.forEach((masterKey, problem) -> {
            if (!problem.equals(problems.get(masterKey))) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=master_key_unusable key={0} needed_by=\"{1}\" reason=\"{2}\"",
                        masterKey,
                        problem.features,
                        problem.reason);
            }
        });
        problems = found;
        currentKey = findCurrentKey();
        hasChecked = true;
    }

    private @Nullable CurrentKey findCurrentKey() {
        if (own == null) {
            return null;
        }
        try {
            String name = own.current();
            return new CurrentKey(name, own.fingerprint(name));
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=secret_keys_unreadable reason=\"{0}\"", e.getMessage());
            return null;
        }
    }

    private void readSamples() {
        var found = new TreeMap<String, List<StoredDataKey>>();
        for (StoredDataKey each : stored.get()) {
            var chosen = found.computeIfAbsent(each.masterKey(), _ -> new ArrayList<>());
            long ofFeature = chosen.stream()
                    .filter(other -> other.feature().equals(each.feature()))
                    .count();
            if (ofFeature < SAMPLES_MAX && !chosen.contains(each)) {
                chosen.add(each);
            }
        }
        samples = found;
    }

    /// Returns null if this member can decrypt the data key.
    private @Nullable String whyUnreadable(StoredDataKey dataKey) {
        if (own == null) {
            return "this member has no master key: start it with --secret-keys";
        }
        try {
            own.unwrap(dataKey.masterKey(), dataKey.wrapped().array());
            return null;
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        out.gauge("althing_master_key_current", "The master key with which this member encrypts.");
        if (own != null && !hasChecked) {
            // Without a sample, `ctl doctor` would conclude that this member has no master key.
            out.sample(0, "master_key", "", "fingerprint", "");
        } else if (currentKey instanceof CurrentKey(var name, var fingerprint)) {
            out.sample(1, "master_key", name, "fingerprint", fingerprint);
        }
        out.gauge(
                "althing_master_key_unusable",
                "Master keys that stored data needs, and that are wrong or missing at this member.");
        problems.forEach((name, problem) -> out.sample(1, "master_key", name, "needed_by", problem.features));
    }

    private final class GuardedKeys implements MasterKeys {
        private final MasterKeys keys;

        /// The master keys with which this object has encrypted a data key.
        private final Set<String> used = ConcurrentHashMap.newKeySet();

        GuardedKeys(MasterKeys keys) {
            this.keys = keys;
        }

        /// Also refuses a wrong key, because a feature may go on encrypting with a data key that
        /// it wrapped before the cluster had any data.
        @Override
        public String current() throws IOException {
            String name = keys.current();
            if (!problems.isEmpty()) {
                requireShared(name);
            }
            return name;
        }

        @Override
        public byte[] wrap(String masterKey, byte[] dataKey) throws IOException {
            requireShared(masterKey);
            if (!used.contains(masterKey) && !samples.containsKey(masterKey)) {
                // Another member may have used this name since the last check.
                readSamples();
                requireShared(masterKey);
            }
            used.add(masterKey);
            return keys.wrap(masterKey, dataKey);
        }

        @Override
        public byte[] unwrap(String masterKey, byte[] wrapped) throws IOException {
            return keys.unwrap(masterKey, wrapped);
        }

        /// Throws if the samples show that the other members do not have this master key.
        private void requireShared(String masterKey) throws IOException {
            var known = samples;
            if (known.get(masterKey) instanceof List<StoredDataKey> dataKeys) {
                // One readable data key is enough. Stored data keys cannot be deleted, so a single foreign one would
                // otherwise stop all members for ever.
                if (dataKeys.stream().noneMatch(each -> whyUnreadable(each) == null)) {
                    throw new IOException("this member encrypts nothing, because its master key " + masterKey
                            + " cannot decrypt the cluster's data: " + whyUnreadable(dataKeys.getFirst()));
                }
            } else if (!known.isEmpty() && known.keySet().stream().noneMatch(this::hasKey)) {
                // A member that rotates to a new key still has an old one. This member has a key file of its own.
                throw new IOException("this member encrypts nothing, because it lacks the cluster's master key "
                        + String.join(" or ", known.keySet())
                        + ": copy the keys of another member to it");
            }
        }

        /// Bypasses the guard, which would refuse the placeholder for a lost key. Backups would
        /// then never learn that the operator has given up that key.
        @Override
        public boolean hasKey(String masterKey) {
            return keys.hasKey(masterKey);
        }
    }
}
