package io.althing.store.module;

/// Follows the store while it applies the commands of an entry, and learns of their failures. Called
/// on the applying thread.
public interface ApplySupervisor {
    /// Lets each exception end the entry, as tests want it.
    ApplySupervisor STRICT = (_, failure) -> {
        throw failure;
    };

    /// @param position of the command in its entry, from 0
    default void commandBegins(int position) {}

    /// Lets a state machine handle the end of a lease. These calls can be nested.
    ///
    /// @param handler calls [StateMachineModule#leaseEnded]; the lease ends even if it is not run
    default void leaseEnds(StateMachineModule module, long lease, Runnable handler) {
        handler.run();
    }

    /// A defect has caused an exception. The changes of the step were taken back, and the store goes
    /// on.
    ///
    /// @param step what has failed, without any data of clients
    void failed(String step, RuntimeException failure);
}
