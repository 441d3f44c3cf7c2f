package io.althing.node;

/// Tells [Member#write] which client connection a command comes from. The commands of one
/// connection keep their order, and different connections are served in turn.
///
/// Commands without a connection are grouped by user and state machine module instead. They keep
/// their order within such a group, except that commands of the class
/// [io.althing.store.module.WorkClass#LIVENESS] can overtake others.
public final class WriteSource {
    /// The number that means "no connection".
    public static final int NONE = 0;

    private static final ScopedValue<Integer> CONNECTION = ScopedValue.newInstance();

    private WriteSource() {}

    /// Runs a task, and attributes all writes that it makes on this thread to a connection.
    ///
    /// @param connection an object that is the same for all requests of the connection. Only its
    ///     identity hash is used, so very rarely two connections are treated as one and share their
    ///     turn
    public static void run(Object connection, Runnable task) {
        ScopedValue.where(CONNECTION, System.identityHashCode(connection)).run(task);
    }

    /// Continues the work of a connection on another thread.
    ///
    /// @param connection the result of [#current] on the original thread
    public static void resume(int connection, Runnable task) {
        ScopedValue.where(CONNECTION, connection).run(task);
    }

    /// Runs a task whose writes belong to no connection, so that they need not wait behind the
    /// earlier writes of the current connection.
    public static void runWithoutConnection(Runnable task) {
        ScopedValue.where(CONNECTION, NONE).run(task);
    }

    /// Returns the number of the current thread's connection, or [#NONE].
    public static int current() {
        return CONNECTION.orElse(NONE);
    }
}
