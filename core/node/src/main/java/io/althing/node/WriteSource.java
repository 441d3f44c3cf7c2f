package io.althing.node;

/// Tells [Member#write] from which connection of a client a command comes. The commands of one
/// connection keep their order, and connections take turns.
///
/// Commands without a connection are grouped by user and state machine instead. They keep their order
/// within such a group, except that those of [io.althing.store.module.WorkClass#LIVENESS] go first.
public final class WriteSource {
    /// Stands for no connection.
    public static final int NONE = 0;

    private static final ScopedValue<Integer> CONNECTION = ScopedValue.newInstance();

    private WriteSource() {}

    /// Runs a task whose writes, on this thread, are those of a connection.
    ///
    /// @param connection the same object for all requests of the connection. Two connections are very
    ///     rarely taken for one, and then share their turn
    public static void run(Object connection, Runnable task) {
        ScopedValue.where(CONNECTION, System.identityHashCode(connection)).run(task);
    }

    /// Runs a task whose writes need not wait for the earlier ones of the current connection.
    public static void runWithoutConnection(Runnable task) {
        ScopedValue.where(CONNECTION, NONE).run(task);
    }

    /// Returns the number of the current thread's connection, or [#NONE].
    public static int current() {
        return CONNECTION.orElse(NONE);
    }
}
