package io.althing.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.registry.service.healthcheck.CheckRegistry;
import io.althing.feature.registry.service.healthcheck.CheckSchedule;
import io.althing.feature.registry.service.healthcheck.probe.CheckResult;
import io.althing.feature.registry.service.healthcheck.probe.CheckRunner;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import io.althing.platform.OutboundThreads;
import io.althing.platform.TargetNetworks;
import io.althing.platform.concurrent.Background;
import io.althing.protocol.consul.health.HealthRoutes;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
import io.althing.protocol.consul.json.CheckJson;
import io.althing.protocol.consul.json.HealthText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs the health checks of the services on this machine, and reports changed results to the
/// registry. The checks keep running while no member responds.
final class LocalChecks implements CheckRegistry, CheckSchedule.Timers, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(LocalChecks.class.getName());
    private static final int RUNS_MAX = 32;
    private static final Duration WATCH_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration WARNING_PAUSE = Duration.ofMinutes(1);
    private static final long PAUSE_MILLIS = 1_000;

    private final QueryCache cache;
    private final Servers servers;
    private final AgentOptions options;
    private final ScriptCommands scripts;
    private final ScheduledExecutorService timers;
    private final OutboundThreads threads = new OutboundThreads();
    private final CheckSchedule schedule;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread reader = Thread.ofVirtual().name("local-checks").unstarted(this::watchChecks);
    private volatile Map<String, Check> checks = Map.of();

    @GuardedBy("this")
    private long nextWarningNanos = System.nanoTime();

    LocalChecks(
            QueryCache cache,
            Servers servers,
            AgentOptions options,
            ScriptCommands scripts,
            ScheduledExecutorService timers) {
        this.cache = cache;
        this.servers = servers;
        this.options = options;
        this.scripts = scripts;
        this.timers = timers;
        var runner =
                new CheckRunner(TargetNetworks.parse(options.checkNetworks()), scripts::command, RUNS_MAX, threads);
        this.schedule = new CheckSchedule(this, runner::run, this, new SplittableRandom());
    }

    void start() {
        reader.start();
    }

    /// Watches the checks of this node in the registry, and updates the schedule when they change.
    /// Returns when the agent stops.
    private void watchChecks() {
        String uri = "/v1/health/node/" + ApiQuery.encoded(options.node()) + "?" + HealthRoutes.RUN_BY_AGENT;
        long index = 0;
        try {
            do {
                CachedResponse cached = cache.get(uri, options.token(), index, WATCH_TIMEOUT);
                if (cached != null && cached.response().status() == 200) {
                    index = cached.response().index();
                    updateChecks(cached.response().text());
                }
            } while (!stopped.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException _) {
            // The agent is stopping.
        }
    }

    private void updateChecks(String json) {
        try {
            Map<String, Check> read = new TreeMap<>();
            ArrayNode listed = JsonTrees.asArray(JsonDialect.LENIENT.parse(json));
            for (JsonNode each : listed) {
                Check check = CheckJson.parseForCatalog(JsonFields.of(each, ""), options.node());
                if (!check.definition().agent().isEmpty()) {
                    read.put(check.id().name(), check);
                }
            }
            checks = read;
            schedule.setChecks(read.values());
            scripts.removeDeregistered(listed);
        } catch (IllegalStateException | ApiException e) {
            LOG.log(System.Logger.Level.WARNING, "event=checks_not_read reason=\"{0}\"", e.toString());
        }
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        Background.scheduleUnlessStopped(timers, task, delayNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public @Nullable Check check(CheckId id) {
        return checks.get(id.name());
    }

    /// Always throws, because alias checks are evaluated by the members and never by an agent.
    @Override
    public CheckResult alias(Check check) {
        throw new UnsupportedOperationException(check.toString());
    }

    @Override
    public void report(CheckId id, Health health, String output) {
        var result = JsonTrees.object().put("Status", HealthText.of(health)).put("Output", output);
        String update = "/v1/agent/check/update/" + ApiQuery.encoded(id.name()) + "?agent-node="
                + ApiQuery.encoded(options.node());
        Thread.ofVirtual().start(() -> {
            try {
                byte[] body = JsonTrees.write(result).getBytes(StandardCharsets.UTF_8);
                ServerResponse response = servers.send("PUT", update, options.token(), body, Servers.SHORT);
                if (response.status() != 200) {
                    logRefusal(id, response);
                }
            } catch (IOException e) {
                LOG.log(
                        System.Logger.Level.DEBUG,
                        "event=health_not_reported check={0} reason=\"{1}\"",
                        id.name(),
                        e.toString());
            }
        });
    }

    private synchronized void logRefusal(CheckId id, ServerResponse response) {
        if (nanoTime() - nextWarningNanos >= 0) {
            nextWarningNanos = nanoTime() + WARNING_PAUSE.toNanos();
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=health_not_reported check={0} status={1} reason=\"{2}{3}\"",
                    id.name(),
                    response.status(),
                    response.text().strip(),
                    response.status() == 403 ? ": --token needs WRITE for node/" + options.node() : "");
        }
    }

    @Override
    public void close() {
        stopped.countDown();
        reader.interrupt();
        schedule.close();
        threads.close();
    }
}
