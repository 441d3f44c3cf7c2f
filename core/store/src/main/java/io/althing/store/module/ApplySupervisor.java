package io.althing.store.module;

/// A listener that observes the store while it applies the commands of a log entry, and is notified
/// when a command fails. Its methods are called on the apply thread.
public interface ApplySupervisor {
    /// A supervisor for tests that rethrows every exception, which aborts the log entry.
    ApplySupervisor STRICT = (_, failure) -> {
        throw failure;
    };

    /// Called before each command is applied.
    ///
    /// @param position the position of the command in its log entry, counted from 0
    default void commandBegins(int position) {}

    /// Called whenever the current command has done a piece of work, which can be millions of
    /// times. A command that causes such calls will end.
    default void commandAdvances() {}

    /// Returns whether a command must not be applied before the previous command of its entry,
    /// because one client has pipelined both. Such commands form a *pipeline*. Once a command of a
    /// pipeline has to wait for a later entry, so do all commands after it.
    default boolean followsPrevious(int position) {
        return false;
    }

    /// Returns the name of the protocol that has received a command; empty if none has.
    default String protocolOf(int position) {
        return "";
    }

    /// Called for each module when a lease ends. The implementation runs `handler`, or skips it.
    /// These calls can be nested.
    ///
    /// @param handler calls [StateMachineModule#leaseEnded]. The lease ends even if the handler is
    ///     not run
    default void leaseEnds(StateMachineModule module, long lease, Runnable handler) {
        handler.run();
    }

    /// Called when a bug has caused an exception. The store has rolled back the changes of the
    /// failed step, and continues.
    ///
    /// @param step describes what has failed; it contains no data of clients
    void failed(String step, RuntimeException failure);
}
