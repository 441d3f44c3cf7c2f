package io.althing.tasks.node;

import io.althing.api.mapping.StageFailures;
import io.althing.tasks.control.ControlView;
import io.althing.tasks.wire.Endpoint;
import io.althing.tasks.wire.Threads;
import io.althing.tasks.wire.WireMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// Starts, reuses and stops the workers of a node. Each worker belongs to one job. The lock of the
/// node's endpoint guards the pool.
final class WorkerPool {
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(120);
    static final int WORKERS_MAX = 256;

    /// A worker. Its address is empty while it starts.
    static final class Worker {
        final int job;
        final List<String> jvmOptions;
        final WorkerLauncher.Launched launched;
        String address = "";
        boolean taken;
        boolean used;
        long sinceNanos = System.nanoTime();
        Consumer<String> onEnd = reason -> {};

        Worker(int job, List<String> jvmOptions, WorkerLauncher.Launched launched) {
            this.job = job;
            this.jvmOptions = jvmOptions;
            this.launched = launched;
        }

        void kill() {
            taken = true;
            launched.kill().run();
        }
    }

    /// A request for a worker. An actor needs a `fresh` worker that was never used, because a used
    /// worker may own objects that would be lost when the actor dies.
    static final class Claim {
        final ControlView.Job job;
        final List<String> jvmOptions;
        final boolean fresh;
        final Consumer<Worker> granted;
        final Consumer<String> failed;

        Claim(
                ControlView.Job job,
                List<String> jvmOptions,
                boolean fresh,
                Consumer<Worker> granted,
                Consumer<String> failed) {
            this.job = job;
            this.jvmOptions = jvmOptions;
            this.fresh = fresh;
            this.granted = granted;
            this.failed = failed;
        }

        boolean accepts(Worker worker) {
            return !worker.taken
                    && worker.job == job.id()
                    && worker.jvmOptions.equals(jvmOptions)
                    && !(fresh && worker.used);
        }
    }

    private final Endpoint endpoint;
    private final WorkerLauncher launcher;
    private final BiFunction<Long, ControlView.Job, WireMessage.Setup> setups;
    private final Map<Long, Worker> workers = new LinkedHashMap<>();
    private final List<Claim> claims = new ArrayList<>();
    private long lastToken;

    WorkerPool(
            Endpoint endpoint, WorkerLauncher launcher, BiFunction<Long, ControlView.Job, WireMessage.Setup> setups) {
        this.endpoint = endpoint;
        this.launcher = launcher;
        this.setups = setups;
        endpoint.on(WireMessage.Ready.class, (from, ready) -> {
            Worker worker = workers.get(ready.token());
            if (worker != null) {
                worker.address = from.address();
                match();
            }
        });
        endpoint.onLoss((peer, loss) -> at(peer).ifPresent(Worker::kill));
        endpoint.onTick(this::tick);
    }

    Optional<Worker> at(String address) {
        return workers.values().stream()
                .filter(worker -> worker.address.equals(address))
                .findFirst();
    }

    void claim(Claim claim) {
        claims.add(claim);
        match();
    }

    void withdraw(Claim claim) {
        claims.remove(claim);
    }

    void giveBack(Worker worker) {
        worker.taken = false;
        worker.sinceNanos = System.nanoTime();
        worker.onEnd = reason -> {};
        match();
    }

    /// Kills the workers of jobs that are no longer in the view, and the idle workers of jobs that
    /// have ended.
    void update(ControlView view) {
        for (Worker worker : List.copyOf(workers.values())) {
            Optional<ControlView.Job> job = view.job(worker.job);
            if (job.isEmpty() || (job.get().ended() && !worker.taken && worker.used)) {
                worker.kill();
            }
        }
    }

    /// Kills all workers, and returns a future that completes when all have exited.
    CompletableFuture<Void> killAll() {
        claims.clear();
        List<Worker> all = List.copyOf(workers.values());
        all.forEach(Worker::kill);
        return CompletableFuture.allOf(
                all.stream().map(worker -> worker.launched.ended()).toArray(CompletableFuture[]::new));
    }

    Worker start(ControlView.Job job, List<String> jvmOptions) throws IOException {
        if (workers.size() >= WORKERS_MAX) {
            throw new IOException("the node has " + WORKERS_MAX + " workers, which is its limit; "
                    + "use fewer actors, and fewer tasks that wait for other tasks");
        }
        long token = ++lastToken;
        Worker worker = new Worker(job.id(), jvmOptions, launcher.launch(setups.apply(token, job), jvmOptions));
        workers.put(token, worker);
        StageFailures.logFailure(worker.launched
                .ended()
                .thenAcceptAsync(
                        reason -> ended(token, worker, reason),
                        action -> Threads.daemon("ended", action).start()));
        return worker;
    }

    private void match() {
        Set<Worker> promised = new HashSet<>();
        List<Runnable> outcomes = new ArrayList<>();
        for (Claim claim : List.copyOf(claims)) {
            Worker found = null;
            for (Worker worker : workers.values()) {
                if (claim.accepts(worker) && !promised.contains(worker) && (found == null || found.address.isEmpty())) {
                    found = worker;
                }
            }
            try {
                Worker worker = found == null ? start(claim.job, claim.jvmOptions) : found;
                promised.add(worker);
                if (!worker.address.isEmpty()) {
                    claims.remove(claim);
                    worker.taken = true;
                    worker.used = true;
                    outcomes.add(() -> claim.granted.accept(worker));
                }
            } catch (IOException e) {
                claims.remove(claim);
                outcomes.add(() -> claim.failed.accept("no worker could start: " + e.getMessage()));
            }
        }
        outcomes.forEach(Runnable::run);
    }

    private void ended(long token, Worker worker, String reason) {
        synchronized (endpoint) {
            workers.remove(token);
            if (endpoint.isClosed()) {
                return;
            }
            // A worker that was killed from outside (exit code 137) while it started is replaced. Any other failure
            // to start would happen again, so the claim fails.
            if (worker.address.isEmpty() && (worker.taken || !reason.endsWith(" 137"))) {
                worker.taken = false;
                claims.stream()
                        .filter(claim -> claim.accepts(worker))
                        .findFirst()
                        .ifPresent(claim -> {
                            claims.remove(claim);
                            claim.failed.accept("a worker did not start: " + reason
                                    + "; see the node's output, and check the JVM options");
                        });
            }
            worker.onEnd.accept(reason);
            match();
        }
    }

    private void tick() {
        long now = System.nanoTime();
        int kept = 0;
        for (Worker worker : List.copyOf(workers.values())) {
            if (worker.address.isEmpty() && now - worker.sinceNanos > START_NANOS) {
                worker.kill();
            } else if (!worker.taken
                    && !worker.address.isEmpty()
                    && ++kept > 1
                    && now - worker.sinceNanos > IDLE_NANOS) {
                worker.taken = true;
                StageFailures.logFailure(
                        endpoint.ask(worker.address, new WireMessage.Retire()).thenAccept(answer -> {
                            if (answer instanceof WireMessage.Done) {
                                worker.kill();
                            } else if (((WireMessage.Refused) answer).badArgument()) {
                                giveBack(worker);
                            }
                        }));
            }
        }
    }
}
