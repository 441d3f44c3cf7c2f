package io.althing.platform.scope;

import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import io.althing.store.data.MeasuredWork;
import io.althing.store.memory.MemoryPool;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Owns the work for one request, one stream or one pass of a controller, and cancels the work if
/// it becomes too expensive or is no longer wanted. It is the defence against costs that no
/// estimate has foreseen. Thread-safe.
///
/// The platform opens the scopes, so a handler need not know them. A *turn* is a piece of a
/// scope's work that one thread runs without a break. Queues of reads take the scope from the
/// thread that submits to them, and run the read as a further turn.
///
/// The shared readers, parsers and collections pass a [#checkpoint] regularly. A turn is measured
/// only after it has passed checkpoints for a millisecond, so cheap work costs no system call. A
/// checkpoint throws a [WorkCancelledException] in these cases:
///
/// - The turns of a request, or one turn of a stream, have used too much processor time or have
///   allocated too much. Time in which a thread waits does not count. A turn on an event loop has
///   a lower limit.
/// - A garbage collection has left the heap nearly full, and the turn is among the most expensive.
/// - The client has left, or the deadline has passed, more than a second ago.
///
/// Never open a scope while a command is applied or in the simulator, because its decisions differ
/// from run to run.
public final class WorkScope implements AutoCloseable {
    @Limit(
            of = "processor time of one request, of one message of a stream, or of a controller for one object",
            per = Limit.Per.REQUEST)
    static final Duration CPU_MAX = Duration.ofSeconds(8);

    /// All other connections of the event loop wait during this time.
    @Limit(
            of = "processor time that a request takes without a break on a thread that serves connections",
            per = Limit.Per.REQUEST)
    static final Duration EVENT_LOOP_CPU_MAX = Duration.ofSeconds(3);

    /// Such work may have to read all objects of a kind, for example after a change of leader.
    @Limit(of = "processor time of one pass of a controller, or of one task without a client", per = Limit.Per.REQUEST)
    static final Duration BACKGROUND_CPU_MAX = Duration.ofSeconds(30);

    @Limit(
            of = "memory that one request, message or pass allocates, including garbage",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES)
    static final long ALLOCATED_BYTES_MAX = 16L << 30;

    /// Short work is finished even without its client, because some clients disconnect directly
    /// after their last request.
    @Limit(
            of = "work for a request after its client has left or its deadline has passed",
            per = Limit.Per.REQUEST,
            beyond = "it is cancelled")
    public static final Duration GRACE = Duration.ofSeconds(1);

    private static final ThreadUsage JVM = new ThreadUsage();

    enum Kind {
        /// The limits hold for all turns together.
        REQUEST,
        /// The limits hold for each turn.
        STREAM,
        /// The tasks of a pool of threads. They are unrelated, so queued work does not inherit the
        /// scope.
        TASKS
    }

    /// The time from which the work is no longer wanted.
    private record End(long nanos, CancelCause cause) {}

    final ThreadUsage usage;
    final String request;
    final Duration cpuMax;
    volatile Kind kind;
    volatile String user = "";

    /// What the finished turns of a request have used. Changed under the lock of `this`.
    volatile long cpuNanos;

    volatile long allocatedBytes;

    private volatile @Nullable End end;
    private volatile boolean isClosed;
    private volatile ScopeMemory memory = ScopeMemory.NONE;

    WorkScope(Kind kind, String request, ThreadUsage usage) {
        this(kind, request, kind == Kind.TASKS ? BACKGROUND_CPU_MAX : CPU_MAX, usage);
    }

    WorkScope(Kind kind, String request, Duration cpuMax, ThreadUsage usage) {
        this.cpuMax = cpuMax;
        this.kind = kind;
        this.request = request;
        this.usage = usage;
    }

    /// Opens the scope of a request, or of a controller's work on one object.
    ///
    /// @param request describes the request for the log. It must not contain secrets
    public static WorkScope ofRequest(String request) {
        return new WorkScope(Kind.REQUEST, request, JVM);
    }

    /// Opens the scope of one pass of a controller, which may take longer than a request.
    public static WorkScope ofPass(String name) {
        return new WorkScope(Kind.REQUEST, name, BACKGROUND_CPU_MAX, JVM);
    }

    /// Opens the scope of a stream or a connection, whose limits hold for each turn.
    public static WorkScope ofStream(String request) {
        return new WorkScope(Kind.STREAM, request, JVM);
    }

    /// Opens a scope for unrelated tasks that have no client. Its limits hold for each turn.
    public static WorkScope ofTasks(String name) {
        return new WorkScope(Kind.TASKS, name, JVM);
    }

    /// Returns the scope of the request or stream that the current thread works for, so that
    /// another thread can continue the work. If there is none, opens the scope of a stream,
    /// because such work can be an endless chain of reads.
    ///
    /// @param request describes the work if a new scope is opened
    public static WorkScope inherit(String request) {
        ScopeTurn turn = ScopeTurn.current();
        return turn == null ? ofStream(request) : turn.scope.orNew(request);
    }

    WorkScope orNew(String name) {
        return kind == Kind.TASKS || isClosed ? ofStream(name) : this;
    }

    /// Names the user of the current thread's scope. Does nothing if the thread has none.
    public static void identify(Caller caller) {
        ScopeTurn turn = ScopeTurn.current();
        if (turn != null && turn.scope.kind != Kind.TASKS && caller.user() instanceof String name) {
            turn.scope.user = name;
        }
    }

    /// Gives this scope a lease of memory that counts for a connection.
    ///
    /// @param connection receives each change of the held bytes, from any thread
    public void chargeTo(LongConsumer connection) {
        memory = new ScopeMemory(connection);
    }

    /// Gives this scope a lease of memory in a pool, in the name of the scope's user.
    public void reserveIn(MemoryPool pool) {
        chargeTo(new ScopeMemory.Reserving(this, pool));
    }

    public ScopeMemory memory() {
        return memory;
    }

    /// Turns a request into a stream, because its response has no fixed end. This also removes the
    /// deadline.
    public synchronized void becomeStream() {
        kind = Kind.STREAM;
        if (end instanceof End known && known.cause == CancelCause.DEADLINE) {
            end = null;
        }
    }

    /// Sets the deadline, unless the scope already has an earlier one.
    public void expireAfter(long nanos) {
        endAfter(nanos, CancelCause.DEADLINE);
    }

    /// Notes that the client has disconnected or has cancelled its request.
    public void clientLeft() {
        endAfter(0, CancelCause.CLIENT_LEFT);
    }

    private synchronized void endAfter(long nanos, CancelCause cause) {
        long endNanos = usage.nanoTime() + Math.min(nanos, Long.MAX_VALUE / 4) + GRACE.toNanos();
        if (!isClosed && !(end instanceof End known && known.nanos - endNanos < 0)) {
            end = new End(endNanos, cause);
        }
    }

    /// Returns why the work is no longer wanted, or null if it is wanted.
    @Nullable
    CancelCause endCause() {
        return end instanceof End known && usage.nanoTime() - known.nanos > 0 ? known.cause : null;
    }

    /// Notes that the reply has been sent, and releases the scope's memory. Work that continues is
    /// meant to outlast the request, so the client and the deadline no longer matter to it.
    @Override
    public void close() {
        isClosed = true;
        end = null;
        memory.release();
    }

    synchronized void add(long turnCpuNanos, long turnAllocatedBytes) {
        cpuNanos += turnCpuNanos;
        allocatedBytes += turnAllocatedBytes;
    }

    /// Begins a turn on the current thread. Close the turn on the same thread.
    public ScopeTurn begin() {
        return new ScopeTurn(this, "", null, null);
    }

    /// Runs a callback as a turn. The callback always starts, and handles a cancellation itself.
    public void enter(Runnable callback) {
        try (var _ = begin()) {
            callback.run();
        }
    }

    /// Computes a result in a turn. The work does not start if it is no longer wanted.
    ///
    /// @param caller the user for the log
    /// @param part describes this part of the request for the log; may be empty
    /// @param isUnwanted returns whether the receiver of the result has gone
    /// @throws WorkCancelledException if the work was cancelled, even if the work has caught or
    ///     wrapped the exception of the checkpoint
    public <T> T run(Caller caller, String part, BooleanSupplier isUnwanted, Supplier<T> work) {
        try (var turn = new ScopeTurn(this, part, caller.user(), isUnwanted)) {
            return turn.compute(work);
        }
    }

    /// Works like [#run(Caller, String, BooleanSupplier, Supplier)] for the whole of a request.
    public <T> T run(Supplier<T> work) {
        try (var turn = begin()) {
            return turn.compute(work);
        }
    }

    /// Runs work in the current turn, or in a new scope if the thread has no turn.
    ///
    /// @param request describes the work if a new scope is opened
    public static <T> T ensure(String request, Supplier<T> work) {
        return ScopeTurn.current() == null ? ofRequest(request).run(work) : work.get();
    }

    /// Checks the turn of the current thread, and does nothing if the thread has none. A call
    /// usually costs as much as reading the clock. In a tight loop, call [#step] instead. Call it
    /// only where the work can be abandoned safely.
    ///
    /// @throws WorkCancelledException if the turn is cancelled
    public static void checkpoint() {
        if (ScopeTurn.current() instanceof ScopeTurn turn) {
            turn.checkpoint();
        }
    }

    /// Counts one small step of a loop, and passes a [#checkpoint] once in about a thousand steps.
    /// A call takes a few nanoseconds.
    public static void step() {
        steps(1);
    }

    /// Counts several steps at once; see [#step].
    public static void steps(int count) {
        MeasuredWork.report(count);
    }
}
