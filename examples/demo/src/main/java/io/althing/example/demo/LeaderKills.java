package io.althing.example.demo;

import io.althing.cli.local.ClusterSupervisor;
import io.althing.cli.local.LauncherException;
import io.althing.cli.local.LocalMember;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.AlthingException;
import io.althing.example.demo.scene.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Kills the current leader on request, and restarts it after a while. Only one kill is in progress
/// at a time.
final class LeaderKills {
    /// How long a killed member stays down. It gives the user time to look at the console.
    private static final Duration DOWN = Duration.ofSeconds(10);

    private static final Duration ELECTION_LIMIT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final ClusterSupervisor supervisor;
    private final Consumer<String> events;
    private final Map<LocalMember, Althing> clients = new LinkedHashMap<>();
    private final CountDownLatch finishing = new CountDownLatch(1);
    private final AtomicBoolean isBusy = new AtomicBoolean();
    private final AtomicInteger count = new AtomicInteger();
    private volatile @Nullable String failure;

    LeaderKills(ClusterSupervisor supervisor, Consumer<String> events) {
        this.supervisor = supervisor;
        this.events = events;
        for (LocalMember member : supervisor.folder().members()) {
            var options = AlthingOptions.defaults().timeout(Duration.ofSeconds(1));
            clients.put(
                    member,
                    Althing.connect(
                            List.of(member.endpoint()), options.shortLived().lazily()));
        }
    }

    /// Starts a kill in the background. Returns false, and does nothing, if the previously killed
    /// member is not back yet.
    boolean begin() {
        if (!isBusy.compareAndSet(false, true)) {
            return false;
        }
        Thread.ofPlatform().name("kill").daemon().start(() -> {
            try {
                killAndRestart();
            } catch (LauncherException | IOException | InterruptedException | RuntimeException e) {
                failure = String.valueOf(e.getMessage());
                events.accept("FAILED: " + failure);
            } finally {
                isBusy.set(false);
            }
        });
        return true;
    }

    private void killAndRestart() throws LauncherException, IOException, InterruptedException {
        // Start stopped members first. The user may have stopped one, and a second failure would lose the majority.
        startStopped();
        LocalMember leader = awaitLeader();
        long startNanos = System.nanoTime();
        supervisor.stop(leader, true);
        count.incrementAndGet();
        events.accept("Killed the leader " + leader.name() + " with kill -9.");
        LocalMember next = awaitLeader();
        events.accept(String.format(
                Locale.ROOT,
                "%s leads after %.1f s. %s starts again in %d s; meanwhile the console is at %s",
                next.name(),
                (System.nanoTime() - startNanos) / 1e9,
                leader.name(),
                DOWN.toSeconds(),
                next.consoleUrl()));
        finishing.await(DOWN.toNanos(), TimeUnit.NANOSECONDS);
        startStopped();
    }

    private void startStopped() throws LauncherException, IOException {
        for (LocalMember member : clients.keySet()) {
            if (!member.isRunning()) {
                supervisor.start(member);
                events.accept(member.name() + " is back and has caught up.");
            }
        }
    }

    private LocalMember awaitLeader() throws LauncherException {
        long endNanos = System.nanoTime() + ELECTION_LIMIT.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            for (var each : clients.entrySet()) {
                try {
                    if (each.getKey().isRunning()
                            && each.getValue().maintenance().status().await().isLeader()) {
                        return each.getKey();
                    }
                } catch (AlthingException _) {
                    // This member does not respond, but another member may be the leader.
                }
            }
            Waiting.pause(POLL_INTERVAL);
        }
        throw LauncherException.failed("no member led within " + ELECTION_LIMIT.toSeconds() + " s");
    }

    /// Skips the remaining wait, so that a killed member restarts at once.
    void finish() {
        finishing.countDown();
    }

    boolean isBusy() {
        return isBusy.get();
    }

    int count() {
        return count.get();
    }

    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }
}
