package io.althing.feature.config.service;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.EffectiveConfig;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.platform.ProtocolContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// Records which release this member has sent to each client, for protocols whose clients do not
/// report that themselves. [SentReleaseReporter] writes the records to the cluster. Thread-safe:
/// this object's lock guards its fields.
public final class SentReleases {
    private static final int CLIENTS_MAX = 100_000;

    private record Recipient(NamespaceId namespace, String client) {}

    private record Sent(ConfigClient client, long release) {}

    /// The release that was last recorded for each client since [#forget] was called.
    @GuardedBy("this")
    private final Map<Recipient, Long> known = new HashMap<>();

    @GuardedBy("this")
    private final SequencedMap<Recipient, Sent> waiting = new LinkedHashMap<>();

    @GuardedBy("this")
    private Runnable wake = () -> {};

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
        boolean isFull = Math.max(known.size(), waiting.size()) >= CLIENTS_MAX;
        if (!isFull && !client.isTooLong() && known.getOrDefault(recipient, 0L) != release) {
            known.put(recipient, release);
            waiting.put(recipient, new Sent(client, release));
            wake.run();
        }
    }

    synchronized void onAdded(Runnable action) {
        wake = action;
    }

    synchronized boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Removes and returns as many pending reports as fit into one request.
    synchronized List<ConfigOperation> take(long lease) {
        var reports = new ArrayList<ConfigOperation>();
        while (!waiting.isEmpty() && reports.size() < ConfigRequest.OPERATIONS_MAX) {
            var next = waiting.pollFirstEntry();
            var sent = next.getValue();
            reports.add(new ConfigOperation.Report(
                    next.getKey().namespace, sent.client, sent.release, ReportStatus.SENT, "", lease));
        }
        return reports;
    }

    /// Forgets which releases were recorded, so that the next read of each client is reported
    /// again.
    synchronized void forget() {
        known.clear();
    }
}
