package io.althing.feature.config.service;

import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/// What the leader does for the configuration without a request of a client: it releases what is
/// scheduled, and follows changes of the master key. One for each member. Any thread.
public final class ConfigTasks implements MetricsSource, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ConfigTasks.class.getName());
    private static final long ROTATION_SECONDS = 60;

    private final Member member;
    private final Secrets secrets;
    private final ConfigWrites writes;
    private final DueReleases dueReleases;
    private final ScheduledFuture<?> rotation;
    private final AtomicBoolean isRotating = new AtomicBoolean();

    public ConfigTasks(ProtocolContext context, InstantSource clock) {
        this.member = context.member();
        this.secrets = Secrets.of(context);
        this.writes = new ConfigWrites(member, clock, this::read, secrets);
        this.dueReleases = new DueReleases(context, clock, writes);
        dueReleases.start();
        this.rotation =
                context.timers().scheduleWithFixedDelay(this::startRotation, 0, ROTATION_SECONDS, TimeUnit.SECONDS);
    }

    private <T> CompletableFuture<T> read(Function<ConfigReader, T> read) {
        return CompletableFuture.completedFuture(ConfigAccess.read(member, read));
    }

    private void startRotation() {
        var status = member.status();
        if (secrets.isOn() && status.leaderId() == status.memberId() && isRotating.compareAndSet(false, true)) {
            // It waits for disks, for the cluster, and perhaps for another process with the keys.
            Thread.startVirtualThread(() -> {
                try {
                    rotate();
                } finally {
                    isRotating.set(false);
                }
            });
        }
    }

    /// The rest follows with the next run if a request fails.
    private void rotate() {
        var keyRotation = new KeyRotation(secrets);
        int count = 0;
        try {
            for (NamespaceId namespace : ConfigAccess.read(member, ConfigReader::namespacesWithDataKeys)) {
                var operations =
                        keyRotation.next(namespace, ConfigAccess.read(member, reader -> reader.dataKeys(namespace)));
                if (!operations.isEmpty()) {
                    writes.writeAsMember(operations).join();
                    count++;
                }
            }
        } catch (IOException | CompletionException | StatusRuntimeException e) {
            LOG.log(System.Logger.Level.WARNING, "event=secret_keys_not_rotated reason=\"{0}\"", e.getMessage());
        }
        if (count > 0) {
            LOG.log(System.Logger.Level.INFO, "event=secret_keys_rotated namespaces={0}", count);
        }
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        var totals = ConfigAccess.read(member, ConfigReader::totals);
        out.gauge("althing_config_entries", "Entries of the configuration, by kind.")
                .sample(totals.namespaces(), "kind", "namespace")
                .sample(totals.drafts(), "kind", "draft")
                .sample(totals.scheduled(), "kind", "scheduled")
                .sample(totals.reports(), "kind", "report");
    }

    @Override
    public void close() {
        rotation.cancel(false);
        dueReleases.close();
    }
}
