package io.althing.simulation;

import io.althing.simulation.check.Checks;
import io.althing.simulation.check.HistoryRecorder;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.workload.RecordedCall;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.KeyOperation;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.WorkBudget;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Tests the limits on writes. The clients act as one user whose writes often exceed the user's
/// quota of stored bytes, and sometimes the work budget of one command. The store detects both
/// cases only after it has changed keys, so it must roll those changes back.
final class LimitWorkload implements Workload {
    private static final int FIRST_CLIENT = 901;
    private static final long PAUSE_NANOS_MAX = 300_000_000;
    private static final String USER = "limited";
    private static final String PREFIX = "limited/";
    private static final int KEYS = 6;
    private static final int VALUE_BYTES_MAX = 100;

    /// The bytes that each key adds to the user's quota, in addition to its name and value.
    private static final int KEY_BYTES = 96;

    private static final long STORED_BYTES_MAX = 300 + 4 * KEY_BYTES;

    /// The key that holds a large value. A put that keeps the existing value is a short request,
    /// but the whole value counts against the work budget.
    private static final Bytes LARGE = Bytes.utf8("large");

    private static final int LARGE_BYTES = 32 << 10;
    private static final int PUTS_OVER_BUDGET = (int) (WorkBudget.WRITTEN_BYTES_MAX / LARGE_BYTES) + 2;
    private static final int REQUESTS_PER_OVERRUN = 25;

    private static final List<Command> PREPARATION = List.of(
            new AuthChange.AddUser(User.ROOT, ""),
            new AuthChange.GrantRole(User.ROOT, User.ROOT),
            new AuthChange.AddUser(USER, ""),
            new AuthChange.AddRole(USER),
            new AuthChange.GrantPermission(
                    USER, new RangePermission(RangePermission.Access.READ_WRITE, new KeyRange(Bytes.EMPTY, null))),
            new AuthChange.GrantRole(USER, USER),
            new AuthChange.LimitUser(USER, UserLimits.of(UserLimit.STORED_BYTES, STORED_BYTES_MAX)),
            new AuthChange.Enable(Bytes.utf8("key")));

    private final WorkloadContext context;
    private final HistoryRecorder history;
    private final List<Write> writes = new ArrayList<>();
    private final Set<String> overBudget = new HashSet<>();
    private int values;

    private record Write(String key, String value, RecordedCall call) {}

    LimitWorkload(WorkloadContext context, HistoryRecorder history) {
        this.context = context;
        this.history = history;
    }

    @Override
    public void start() {
        if (context.conditions().limitedClients() > 0) {
            prepare(0, context.scheduler().randomness().of("limits", 0));
        }
    }

    /// Runs a task on a random member after a random pause. Does nothing if the run is ending.
    private void later(int client, RandomGenerator random, Consumer<SimMember> task) {
        context.recorder().afterPause(client, random, () -> random.nextLong(PAUSE_NANOS_MAX), task);
    }

    /// Runs the preparation steps from `step` on, and then starts the clients. A step is retried
    /// until it gets a response. The last step stores the large value.
    private void prepare(int step, RandomGenerator random) {
        if (step > PREPARATION.size()) {
            for (int i = 0; i < context.conditions().limitedClients(); i++) {
                write(FIRST_CLIENT + i, random);
            }
            return;
        }
        Command command = step < PREPARATION.size() ? PREPARATION.get(step) : put(LARGE, nextValue(LARGE_BYTES));
        later(
                FIRST_CLIENT,
                random,
                member -> context.recorder()
                        .write(
                                FIRST_CLIENT,
                                member,
                                new Command.Authenticated(User.ROOT, command),
                                List.of(),
                                call -> prepare(call.result() == null ? step : step + 1, random)));
    }

    private String nextValue(int paddingBytes) {
        return "w" + ++values + ".".repeat(paddingBytes);
    }

    private static Command.Put put(Bytes key, String value) {
        return new Command.Put(key, Bytes.utf8(value), 0, false, false, false);
    }

    private void write(int client, RandomGenerator random) {
        later(client, random, member -> {
            String key = PREFIX + random.nextInt(KEYS);
            String value = nextValue(random.nextInt(VALUE_BYTES_MAX));
            List<KeyOperation> puts = new ArrayList<>(List.of(put(Bytes.utf8(key), value)));
            if (values % REQUESTS_PER_OVERRUN == 0) {
                overBudget.add(value);
                puts.addAll(Collections.nCopies(
                        PUTS_OVER_BUDGET, new Command.Put(LARGE, Bytes.EMPTY, 0, false, true, false)));
            }
            var command = new Command.Authenticated(USER, new Command.Transaction(List.of(), puts, List.of()));
            context.recorder().write(client, member, command, List.of(value), call -> {
                writes.add(new Write(key, value, call));
                write(client, random);
            });
        });
    }

    @Override
    public long check() {
        if (context.conditions().limitedClients() == 0) {
            return 0;
        }
        TreeMap<Long, Map<String, String>> states = states();
        Set<String> stored = new HashSet<>();
        states.forEach((revision, state) -> {
            Checks.require(
                    bytes(state) <= STORED_BYTES_MAX,
                    () -> "the user stores " + bytes(state) + " bytes at revision " + revision);
            stored.addAll(state.values());
        });
        Checks.require(Collections.disjoint(stored, overBudget), () -> "a command over its budget has changed a key");
        Set<Failure> refusals = new HashSet<>();
        for (Write write : writes) {
            CommandResult result = write.call.result();
            if (result instanceof CommandResult.Failed(var revision, var failure)) {
                var state = Objects.requireNonNull(states.floorEntry(revision)).getValue();
                Checks.require(!stored.contains(write.value), () -> "was refused and took effect: " + write.call);
                Checks.require(isDue(failure, write, state), () -> "is refused without a reason: " + write.call);
                refusals.add(failure);
            } else if (result != null) {
                Checks.require(stored.contains(write.value), () -> "was confirmed without effect: " + write.call);
            }
        }
        Checks.require(
                refusals.containsAll(List.of(Failure.WRITE_LIMIT, Failure.STORED_BYTES_LIMIT)),
                () -> "the script must reach both limits, but has only " + refusals);
        return writes.size();
    }

    /// Returns the user's keys and their values at each revision.
    private TreeMap<Long, Map<String, String>> states() {
        TreeMap<Long, Map<String, String>> states = new TreeMap<>(Map.of(0L, Map.of()));
        Map<String, String> state = new HashMap<>();
        history.history().forEach((revision, events) -> {
            events.stream()
                    .filter(event -> !event.pair().key().equals(LARGE))
                    .forEach(event -> state.put(
                            event.pair().key().toString(), event.pair().value().toString()));
            states.put(revision, Map.copyOf(state));
        });
        return states;
    }

    private boolean isDue(Failure failure, Write write, Map<String, String> before) {
        if (overBudget.contains(write.value)) {
            return failure == Failure.WRITE_LIMIT || failure == Failure.ENTRY_FULL;
        }
        Map<String, String> after = new HashMap<>(before);
        after.put(write.key, write.value);
        return failure == Failure.STORED_BYTES_LIMIT && bytes(after) > STORED_BYTES_MAX;
    }

    private static long bytes(Map<String, String> state) {
        return state.entrySet().stream()
                .mapToLong(pair ->
                        KEY_BYTES + pair.getKey().length() + pair.getValue().length())
                .sum();
    }
}
