package io.althing.node.request;

import io.althing.node.Outcome;
import io.althing.node.metrics.LogThrottle;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.command.Authorizer;
import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.command.CommandResult;
import io.althing.store.engine.CacheMiss;
import io.althing.store.engine.CacheOnly;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps writes that lack permission out of the log. This is only an early check: the final
/// decision is made when a command is applied. Thread-safe.
///
/// This member's state may not yet contain a permission that another member has just acknowledged.
/// So a write is refused only after a linearizable read has confirmed that the permission is
/// missing. Later writes of the same user wait for that decision, to keep their order.
public final class WriteAuthorization {
    private static final System.Logger LOG = System.getLogger(WriteAuthorization.class.getName());

    private static final LogThrottle THROTTLE = new LogThrottle();

    /// An estimate of the memory of a request besides its commands.
    private static final int REQUEST_BYTES = 1 << 10;

    private static final class Write {
        final long sizeBytes;

        /// Proposes or refuses the write; null while that is not decided.
        @Nullable
        Runnable action;

        Write(long sizeBytes) {
            this.sizeBytes = sizeBytes;
        }
    }

    private static final class UserWrites {
        final ArrayDeque<Write> writes = new ArrayDeque<>();
        final MemoryLease memory;

        /// Whether a thread runs the action of the first write.
        boolean isRunning;

        UserWrites(MemoryLease memory) {
            this.memory = memory;
        }
    }

    private final Supplier<StoreView> store;
    private final ReadService.ReadBarrier readBarrier;

    /// The waiting writes of each user. The anonymous caller has the empty name. All changes are
    /// guarded by this object's lock.
    private final Map<String, UserWrites> waiting = new ConcurrentSkipListMap<>();

    private final MemoryPool memory;

    public WriteAuthorization(Supplier<StoreView> store, ReadService.ReadBarrier readBarrier, MemoryPool memory) {
        this.memory = memory;
        this.store = store;
        this.readBarrier = readBarrier;
    }

    /// Checks the commands of one log entry. Runs `propose` if their user has permission for at
    /// least one of them, and otherwise calls `refuse`.
    ///
    /// @param propose runs during this call, or later on another thread
    /// @param refuse receives one failure for each command, or the reason why the check could not
    ///     be made
    public void check(List<Command> commands, Runnable propose, Consumer<Outcome<List<CommandResult>>> refuse) {
        String user = userOf(commands.getFirst());
        boolean isAllowed = isKnownToBeAllowed(commands);
        if (isAllowed && !waiting.containsKey(user)) {
            propose.run();
            return;
        }
        var write = new Write(REQUEST_BYTES
                + commands.stream()
                        .mapToLong(command -> CommandCodec.encode(command).length)
                        .sum());
        if (!add(user, write)) {
            refuse.accept(new Outcome.Unavailable<>(Outcome.Reason.OVERLOADED, true));
        } else if (isAllowed) {
            decide(user, write, propose);
        } else {
            readBarrier.await(outcome -> decide(user, write, action(outcome, commands, propose, refuse)));
        }
    }

    /// Permissions can depend on stored rows. An event loop must not wait for the disk, so it leaves
    /// such a check to the linearizable read, which ends on a thread that may block.
    private boolean isKnownToBeAllowed(List<Command> commands) {
        Supplier<Boolean> check = () -> refusals(store.get(), commands).isEmpty();
        try {
            return CacheOnly.isEventLoop() ? CacheOnly.call(check) : check.get();
        } catch (CacheMiss _) {
            return false;
        }
    }

    private static Runnable action(
            Outcome<StoreView> read,
            List<Command> commands,
            Runnable propose,
            Consumer<Outcome<List<CommandResult>>> refuse) {
        return switch (read) {
            case Outcome.Unavailable<StoreView>(var reason, var _, var _) ->
                () -> refuse.accept(new Outcome.Unavailable<>(reason, true));
            case Outcome.Answered<StoreView>(var current) -> {
                List<CommandResult> refusals = refusals(current, commands);
                if (!refusals.isEmpty()) {
                    explainLease(current, commands.getFirst());
                }
                yield refusals.isEmpty() ? propose : () -> refuse.accept(new Outcome.Answered<>(refusals));
            }
        };
    }

    /// Logs a warning if a write was denied because of a lease. The error for the client cannot say
    /// so, because etcd clients compare its text.
    private static void explainLease(StoreView state, Command command) {
        String user = userOf(command);
        long id = user.isEmpty() ? 0 : state.authorizer().forbiddenLease(Caller.of(user), command);
        if (id != 0 && isLogged(user)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=lease_denied user=\"{0}\" lease={1} note=\"another user has granted this lease, and it is"
                            + " empty or has keys that this user may not write:"
                            + " grant and use a lease as the same user\"",
                    user,
                    Long.toHexString(id));
        }
    }

    private static boolean isLogged(String user) {
        return THROTTLE.admit(user, System.nanoTime()) >= 0;
    }

    private static String userOf(Command command) {
        Command asked = command instanceof Command.Audited audited ? audited.command() : command;
        return asked instanceof Command.Authenticated authenticated ? authenticated.user() : "";
    }

    /// Returns one failure for each command if all of them lack permission. Returns an empty list
    /// if any command is allowed, because that command may change which permissions the later ones
    /// need.
    private static List<CommandResult> refusals(StoreView state, List<Command> commands) {
        if (!state.auth().isEnabled()) {
            return List.of();
        }
        Authorizer authorizer = state.authorizer();
        List<CommandResult> refusals = new ArrayList<>();
        try {
            for (Command command : commands) {
                var failure = authorizer.check(command);
                if (failure == null) {
                    return List.of();
                }
                refusals.add(new CommandResult.Failed(state.revision(), failure));
            }
            return refusals;
        } catch (CacheMiss e) {
            throw e;
        } catch (RuntimeException _) {
            // Let the write pass. Either a snapshot has replaced the store, or a module has a bug that will be
            // reported when the command is applied.
            return List.of();
        }
    }

    private synchronized boolean add(String user, Write write) {
        UserWrites known = waiting.get(user);
        UserWrites own = known == null ? new UserWrites(memory.open(user)) : known;
        if (!own.memory.tryReserve(write.sizeBytes)) {
            return false;
        }
        waiting.put(user, own);
        own.writes.add(write);
        return true;
    }

    /// Sets the action for a waiting write, and runs the actions of this user that are ready, in
    /// order. They run without the lock, because they call back into protocols.
    private void decide(String user, Write write, Runnable action) {
        synchronized (this) {
            write.action = action;
        }
        for (Runnable next = begin(user); next != null; next = begin(user)) {
            try {
                next.run();
            } finally {
                end(user);
            }
        }
    }

    private synchronized @Nullable Runnable begin(String user) {
        UserWrites own = waiting.get(user);
        if (own == null || own.isRunning) {
            return null;
        }
        Runnable action = own.writes.getFirst().action;
        own.isRunning = action != null;
        return action;
    }

    private synchronized void end(String user) {
        waiting.computeIfPresent(user, (_, own) -> {
            own.memory.release(own.writes.remove().sizeBytes);
            own.isRunning = false;
            return own.writes.isEmpty() ? null : own;
        });
    }
}
