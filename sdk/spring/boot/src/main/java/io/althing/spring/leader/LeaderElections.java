package io.althing.spring.leader;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.client.coordination.Leadership;
import io.althing.client.coordination.Locks;
import io.althing.client.error.SessionLostException;
import io.althing.client.guard.Fence;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/// Runs this application's elections: those in `althing.elections`, those named by [Leader], and
/// those added with [#stand].
///
/// The process becomes a candidate after everything else has started, and withdraws early in the
/// shutdown. A leader then waits for running methods, publishes [LeadershipLost], and lets the next
/// candidate lead.
public final class LeaderElections implements SmartLifecycle {
    private static final System.Logger LOG = System.getLogger(LeaderElections.class.getName());

    private final @Nullable Locks locks;
    private final Function<String, CandidateOptions> terms;
    private final Duration drainTimeout;
    private final Consumer<Object> events;

    /// Guards all fields below. No code waits while it holds this lock.
    private final Object lock = new Object();

    @GuardedBy("lock")
    private final Set<String> wanted = new TreeSet<>();

    @GuardedBy("lock")
    private final Map<String, Candidate> standing = new TreeMap<>();

    @GuardedBy("lock")
    private boolean isRunning;

    /// Creates the elections, without starting them.
    ///
    /// @param locks the cluster's locks; null if there is no client, in which case this process
    ///     never leads
    /// @param terms returns the options for an election's name
    /// @param drainTimeout how long to wait for running methods before another process may lead
    /// @param events publishes the events
    public LeaderElections(
            @Nullable Locks locks,
            Function<String, CandidateOptions> terms,
            Duration drainTimeout,
            Consumer<Object> events) {
        this.locks = locks;
        this.terms = terms;
        this.drainTimeout = drainTimeout;
        this.events = events;
    }

    /// Makes this process a candidate in an election, once the application has started. Has no
    /// effect if it is one already.
    public void stand(String election) {
        synchronized (lock) {
            if (wanted.add(election) && isRunning) {
                begin(election);
            }
        }
    }

    @GuardedBy("lock")
    private void begin(String election) {
        Locks known = locks;
        CandidateOptions candidateOptions = terms.apply(election);
        if (known == null || !candidateOptions.isEnabled()) {
            LOG.log(System.Logger.Level.WARNING, "election={0} is disabled here: this process never leads", election);
            return;
        }
        Candidate candidate = new Candidate(election, known.election(election), candidateOptions, drainTimeout, events);
        standing.put(election, candidate);
        candidate.start();
    }

    /// Returns whether this process certainly leads at this moment.
    public boolean isLeader(String election) {
        return leadership(election).isPresent();
    }

    /// Returns the leadership, if this process certainly leads at this moment.
    public Optional<Leadership> leadership(String election) {
        return candidate(election).flatMap(Candidate::leadership);
    }

    /// Returns the fencing token of this process's leadership, for the guards in
    /// `io.althing.client.guard`.
    ///
    /// @throws SessionLostException if this process does not certainly lead
    public Fence fence(String election) {
        return leadership(election)
                .map(leadership -> Fence.of(leadership.grant()))
                .orElseThrow(() -> new SessionLostException(
                        "this process no longer leads " + election + " for certain: stop the work that needs" + " it",
                        null));
    }

    /// Gives up the leadership, if this process has it, after running methods and the listeners of
    /// [LeadershipLost] have returned. Then it becomes a candidate again, after those that are
    /// waiting.
    public void resign(String election) {
        candidate(election).ifPresent(Candidate::resign);
    }

    Optional<LeaderCalls.LeaderCall> begin(String election, boolean isInterruptible) {
        return candidate(election).flatMap(candidate -> candidate.begin(isInterruptible));
    }

    private Optional<Candidate> candidate(String election) {
        synchronized (lock) {
            return Optional.ofNullable(standing.get(election));
        }
    }

    @Override
    public void start() {
        synchronized (lock) {
            if (!isRunning) {
                isRunning = true;
                wanted.forEach(this::begin);
            }
        }
    }

    @Override
    public void stop() {
        try {
            for (Candidate each : end()) {
                each.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Stops on a separate thread and then runs the callback, so that Spring's shutdown timeout
    /// applies.
    @Override
    public void stop(Runnable callback) {
        Thread waiting = new Thread(
                () -> {
                    stop();
                    callback.run();
                },
                "althing-elections-stop");
        waiting.setDaemon(true);
        waiting.start();
    }

    private Iterable<Candidate> end() {
        synchronized (lock) {
            isRunning = false;
            standing.values().forEach(Candidate::stop);
            Iterable<Candidate> ended = Set.copyOf(standing.values());
            return ended;
        }
    }

    @Override
    public boolean isRunning() {
        synchronized (lock) {
            return isRunning;
        }
    }
}
