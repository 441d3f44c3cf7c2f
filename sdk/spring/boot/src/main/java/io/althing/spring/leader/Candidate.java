package io.althing.spring.leader;

import io.althing.client.coordination.Election;
import io.althing.client.coordination.Leadership;
import io.althing.client.coordination.Loss;
import io.althing.client.error.AlthingException;
import io.althing.client.error.CallInterruptedException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.kv.Bytes;
import io.althing.client.log.UserCode;
import io.althing.client.rpc.Answer;
import io.althing.spring.leader.LeadershipLost.Reason;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Represents this process in one election. It campaigns, leads, and campaigns again until it is
/// stopped. A single thread does this and publishes the events, so they are in order.
final class Candidate {
    private static final System.Logger LOG = System.getLogger(Candidate.class.getName());
    private static final long PAUSE_SECONDS = 1;

    private final String name;
    private final Election election;
    private final CandidateOptions terms;
    private final Duration drainTimeout;
    private final Consumer<Object> events;
    private final LeaderCalls calls = new LeaderCalls();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread thread;

    /// Used only by the candidate's thread.
    private boolean isLogged;

    private volatile @Nullable Answer<Leadership> campaign;
    private volatile @Nullable Leadership leadership;
    private volatile @Nullable CompletableFuture<Reason> term;

    Candidate(String name, Election election, CandidateOptions terms, Duration drainTimeout, Consumer<Object> events) {
        this.name = name;
        this.election = election;
        this.terms = terms;
        this.drainTimeout = drainTimeout;
        this.events = events;
        this.thread = new Thread(this::run, "althing-election-" + name);
        this.thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    private boolean isStopped() {
        return stopped.getCount() == 0;
    }

    private void run() {
        while (!isStopped()) {
            try {
                Answer<Leadership> pending = election.campaign(Bytes.of(terms.value()), terms.priority());
                campaign = pending;
                if (isStopped()) {
                    pending.withdraw();
                }
                lead(pending.await());
            } catch (ClientClosedException | CallInterruptedException e) {
                // Either stop() has withdrawn the candidacy, or the client was closed.
                return;
            } catch (AlthingException e) {
                logOnce(e);
                pause();
            }
        }
    }

    /// Logs a failure once until the next success, so that a long outage is a single line.
    private void logOnce(AlthingException failure) {
        LOG.log(
                isLogged ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                "election={0} cannot join the election, retrying: {1}",
                name,
                failure.getMessage());
        isLogged = true;
    }

    private void pause() {
        try {
            stopped.await(PAUSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void lead(Leadership won) {
        CompletableFuture<Reason> end = new CompletableFuture<>();
        term = end;
        won.grant().whenLost(why -> end.complete(reason(why)));
        if (isStopped()) {
            end.complete(Reason.STOPPED);
        }
        long token = won.grant().token();
        leadership = won;
        isLogged = false;
        LOG.log(System.Logger.Level.INFO, "election={0} leads token={1}", name, Long.toString(token));
        publish(new LeadershipAcquired(name, token));
        Reason reason = end.join();
        // Clear the leadership first, so that no new @Leader method starts while the running ones are awaited.
        leadership = null;
        if (reason == Reason.LOST || reason == Reason.FORCED_OUT) {
            calls.interrupt();
        } else if (!calls.drain(drainTimeout)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "election={0} a method is still running after {1}: the next leader may start concurrently",
                    name,
                    drainTimeout);
        }
        LOG.log(System.Logger.Level.INFO, "election={0} leads no longer reason={1}", name, reason);
        publish(new LeadershipLost(name, token, reason));
        won.close();
    }

    private static Reason reason(Loss why) {
        return why.reason() == Loss.Reason.FORCED_OUT ? Reason.FORCED_OUT : Reason.LOST;
    }

    private void publish(Object event) {
        // A failing listener must not affect the leadership.
        UserCode.run("a listener of " + event, () -> events.accept(event));
    }

    Optional<Leadership> leadership() {
        return Optional.ofNullable(leadership).filter(led -> led.grant().isSafe());
    }

    Optional<LeaderCalls.LeaderCall> begin(boolean isInterruptible) {
        return calls.begin(() -> leadership().isPresent(), isInterruptible);
    }

    void resign() {
        CompletableFuture<Reason> current = term;
        if (current != null) {
            current.complete(Reason.RESIGNED);
        }
    }

    /// Ends the candidacy or the leadership, without waiting for it.
    void stop() {
        stopped.countDown();
        Answer<Leadership> pending = campaign;
        if (pending != null) {
            pending.withdraw();
        }
        CompletableFuture<Reason> current = term;
        if (current != null) {
            current.complete(Reason.STOPPED);
        }
    }

    void join() throws InterruptedException {
        thread.join();
    }
}
