package io.althing.tasks.control;

import java.util.List;
import java.util.Map;

/// One process's session with the store of control state. Calls and objects never pass through it.
///
/// Methods block, and any thread may call them. They throw [IllegalArgumentException] for a request
/// that the store refuses, and another unchecked exception if the store cannot be reached. A session
/// that is closed or expires takes its node and its job with it.
public interface ControlStore extends AutoCloseable {
    /// Opens sessions with a cluster. The runtime finds the implementation as a service.
    interface Connector {
        /// Connects to `address`, which is the value of `ray.address`.
        ControlStore connect(String address);
    }

    /// The secret with which all processes of this store authenticate each other.
    String secret();

    /// Offers a node while this session lasts. When it ends, the node's actors restart or die, and its
    /// bundles are placed again.
    void registerNode(ControlView.Node node);

    /// Starts a job that lasts as long as this session. When it ends, its placement groups are removed
    /// and its actors die unless they are detached.
    ControlView.Job startJob(String namespace, List<String> codePath, Map<String, String> settings);

    /// Records an actor, and places it as soon as a node has its resources. Repeating it is harmless.
    ///
    /// @param creation the constructor's call, at most 64 KiB, which the store does not interpret
    /// @throws IllegalArgumentException if an actor that is not dead has the name in the namespace
    void createActor(ControlView.ActorSpec spec, byte[] creation);

    /// The bytes that [#createActor] received, or none if the actor is dead.
    byte[] creation(String actor);

    /// Records that an incarnation serves calls at `address`. Ignored unless it is the current one.
    void actorStarted(String actor, long incarnation, String address);

    /// Ends an incarnation. Ignored unless it is the current one, or `incarnation` is 0.
    ///
    /// @param restart whether the actor restarts if it has restarts left; true only from its node,
    ///     after the process has ended
    void actorStopped(String actor, long incarnation, boolean restart, String reason);

    /// Records a placement group, and places all its bundles at once as soon as they fit.
    ///
    /// @throws IllegalArgumentException if a group that is not removed has the name in the namespace
    void createGroup(ControlView.GroupSpec spec);

    /// Removes a placement group. The actors in it die.
    void removeGroup(String group);

    /// The state, as soon as its revision exceeds `afterRevision`, or else after `waitMillis`. With a
    /// `waitMillis` of 0 it includes every change that was acknowledged before the call.
    ControlView view(long afterRevision, long waitMillis);

    /// For how long from now this session certainly lasts: 0 if that is unknown, negative once it has
    /// ended, [Long#MAX_VALUE] if it cannot expire. Actors answer only within this time. Never blocks.
    long sessionLeftMillis();

    /// Takes what a process shows in the console. Each process reports at most once a second.
    void report(ProcessReport report);

    @Override
    void close();
}
