package io.althing.feature.config.service;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.EffectiveConfig;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.platform.ProtocolContext;
import io.althing.store.data.Limit;
import io.althing.store.share.FairShares;
import io.althing.store.share.FairSlots;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.UnaryOperator;

/// Records which release this member has sent to each client, for protocols whose clients do not
/// report that themselves. [SentReleaseReporter] writes the records to the cluster. Thread-safe:
/// this object's lock guards its fields.
public final class SentReleases {
    @Limit(
            of = "clients that one member lists without their reports",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "further ones are not listed; one with a long description counts as several")
    static final int CLIENTS_MAX = 100_000;

    private record Recipient(NamespaceId namespace, String client) {}

    private record Sent(ConfigClient client, long release) {
        /// A long description counts as several clients, so that the limit also bounds the memory.
        int slots() {
            return 1 + (client.length() + 16 * client.labels().size()) / 256;
        }
    }

    private final UnaryOperator<String> ownerOfEnvironment;

    /// The release that was last recorded for each client since [#forget] was called.
    @GuardedBy("this")
    private final Map<Recipient, Long> known = new HashMap<>();

    @GuardedBy("this")
    private FairSlots knownSlots = new FairSlots(CLIENTS_MAX);

    /// The unwritten records of each owner. The first owner has the next turn.
    @GuardedBy("this")
    private final SequencedMap<String, SequencedMap<Recipient, Sent>> waiting = new LinkedHashMap<>();

    private final FairSlots waitingSlots = new FairSlots(CLIENTS_MAX);

    @GuardedBy("this")
    private Runnable wake = () -> {};

    /// Creates an instance for a cluster without teams.
    public SentReleases() {
        this(_ -> FairShares.NO_OWNER);
    }

    public SentReleases(UnaryOperator<String> ownerOfEnvironment) {
        this.ownerOfEnvironment = ownerOfEnvironment;
    }

    /// Returns the instance that all protocols of a member share.
    public static SentReleases of(ProtocolContext context) {
        return context.shared(SentReleases.class, _ -> new SentReleases());
    }

    /// Records the release that a client receives, or already has. Call this for every read.
    public void add(ConfigClient client, EffectiveConfig config) {
        add(client, config.release().namespace(), config.release().revision());
    }

    /// Records the release that a client has. Call this regularly for a client that watches.
    public synchronized void add(ConfigClient client, NamespaceId namespace, long release) {
        var recipient = new Recipient(namespace, client.id());
        if (known.getOrDefault(recipient, 0L) == release || client.isTooLong()) {
            return;
        }
        String owner = ownerOfEnvironment.apply(namespace.environment());
        if (!knownSlots.isFullFor(owner) && !waitingSlots.isFullFor(owner)) {
            var sent = new Sent(client, release);
            if (known.put(recipient, release) == null) {
                knownSlots.add(owner, sent.slots());
            }
            var ofOwner = waiting.computeIfAbsent(owner, _ -> new LinkedHashMap<>());
            waitingSlots.add(owner, sent.slots());
            if (ofOwner.put(recipient, sent) instanceof Sent replaced) {
                waitingSlots.add(owner, -replaced.slots());
            }
            wake.run();
        }
    }

    synchronized void onAdded(Runnable action) {
        wake = action;
    }

    synchronized boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Removes and returns as many pending reports as fit into one request. They all have the same
    /// owner, because one report of a deleted release gets the whole request refused.
    synchronized List<ConfigOperation> take(long lease) {
        var reports = new ArrayList<ConfigOperation>();
        var turn = waiting.pollFirstEntry();
        if (turn == null) {
            return reports;
        }
        var ofOwner = turn.getValue();
        while (!ofOwner.isEmpty() && reports.size() < ConfigRequest.OPERATIONS_MAX) {
            var next = ofOwner.pollFirstEntry();
            var sent = next.getValue();
            waitingSlots.add(turn.getKey(), -sent.slots());
            reports.add(new ConfigOperation.Report(
                    next.getKey().namespace, sent.client, sent.release, ReportStatus.SENT, "", lease));
        }
        if (!ofOwner.isEmpty()) {
            waiting.putLast(turn.getKey(), ofOwner);
        }
        return reports;
    }

    /// Forgets which releases were recorded, so that the next read of each client is reported
    /// again.
    synchronized void forget() {
        known.clear();
        knownSlots = new FairSlots(CLIENTS_MAX);
    }
}
