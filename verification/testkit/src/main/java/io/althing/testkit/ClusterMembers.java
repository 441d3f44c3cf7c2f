package io.althing.testkit;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Runs the members of a [TestCluster]: in this JVM, or as processes.
sealed interface ClusterMembers permits JvmMembers, ProcessMembers {
    Duration PATIENCE = Duration.ofSeconds(60);

    /// Starts a member, and does not wait until it serves.
    void start(int member, List<String> flags);

    boolean isRunning(int member);

    /// Whether a member serves all requests.
    boolean isReady(int member);

    /// Returns the leader, or -1 if there is none yet.
    int leader();

    void pause(int member);

    void resume(int member);

    /// Stops a member cleanly, and returns its exit code.
    int stop(int member);

    void kill(int member);

    /// @throws AssertionError if a member has halted because of an internal error
    void check();

    /// @throws AssertionError if the condition is false for [#PATIENCE], or as [#check()] does
    void await(String what, BooleanSupplier condition);

    /// Returns the last lines of the members' logs, if they have their own.
    String logs();

    /// Ends all members.
    void close();
}
