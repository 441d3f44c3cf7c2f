package io.althing.testkit;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Runs the members of a [TestCluster]: in this JVM, or as processes.
sealed interface ClusterMembers permits JvmMembers, ProcessMembers {
    /// Only a failing test waits this long, so the limit is generous enough for a busy machine.
    Duration TIMEOUT = Duration.ofMinutes(3);

    /// Starts a member, and does not wait until it serves.
    void start(int member, List<String> flags);

    boolean isRunning(int member);

    /// Returns whether a member is ready to serve all requests.
    boolean isReady(int member);

    /// Returns the number of the leader, or -1 if there is no leader yet.
    int leader();

    void pause(int member);

    void resume(int member);

    /// Stops a member cleanly, and returns its exit code.
    int stop(int member);

    void kill(int member);

    /// Checks that no member has failed.
    ///
    /// @throws AssertionError if a member has halted because of an internal error
    void check();

    /// Waits until a condition is true.
    ///
    /// @throws AssertionError if the condition stays false for [#TIMEOUT], or if [#check()] fails
    void await(String what, BooleanSupplier condition);

    /// Returns the last lines of each member's log. Members in this JVM have no log files, so the
    /// result describes their state and the use of the heap instead.
    String logs();

    /// Stops all members.
    void close();
}
