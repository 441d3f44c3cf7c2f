package io.althing.client.coordination;

import io.althing.api.v1.ResourceKind;
import io.althing.client.error.AlthingException;
import io.althing.client.kv.Bytes;
import io.althing.client.rpc.Answer;
import java.util.Optional;
import java.util.function.Consumer;

/// An election: one candidate leads until it resigns or its session is lost.
public final class Election {
    private final Locks locks;
    private final String name;

    Election(Locks locks, String name) {
        this.locks = locks;
        this.name = name;
    }

    /// Waits until this candidate leads.
    ///
    /// @param value published to clients that observe the election
    public Answer<Leadership> campaign(Bytes value) {
        return campaign(value, 0);
    }

    /// Waits until this candidate leads, like [#campaign(Bytes)].
    ///
    /// @param priority the candidate's priority; waiting candidates with a higher priority are
    ///     elected first
    public Answer<Leadership> campaign(Bytes value, int priority) {
        Claim claim = Claim.of(ResourceKind.ELECTION, name, 0).value(value).priority(priority);
        return locks.lockFor(claim).acquire().map(grant -> new Leadership(grant, name));
    }

    /// Returns the current leader, if there is one.
    public Answer<Optional<LockState.Holder>> leader() {
        return state().map(lockState -> lockState.holders().stream().findFirst());
    }

    /// Returns the leader and the waiting candidates.
    public Answer<LockState> state() {
        return locks.state(ResourceKind.ELECTION, name);
    }

    /// Calls a listener with the current leader, and again after each change; with an empty value
    /// while there is no leader. Changes in quick succession may be reported as one. If the cluster
    /// rejects the observation, it ends and logs an error.
    public Observation observe(Consumer<Optional<LockState.Holder>> listener) {
        return observe(
                listener,
                failure -> System.getLogger(Observation.class.getName())
                        .log(System.Logger.Level.ERROR, "the cluster refused to observe " + name, failure));
    }

    /// Observes the leader like [#observe(Consumer)], with a handler for the end.
    ///
    /// @param onEnd is called if the cluster rejects the observation, for example because the user
    ///     has lost the permission. It is not called when the observation or the client is closed
    public Observation observe(Consumer<Optional<LockState.Holder>> listener, Consumer<AlthingException> onEnd) {
        return locks.observe(
                ResourceKind.ELECTION,
                name,
                lockState -> listener.accept(lockState.holders().stream().findFirst()),
                onEnd);
    }
}
