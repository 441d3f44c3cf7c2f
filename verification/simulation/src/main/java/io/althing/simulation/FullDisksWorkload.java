package io.althing.simulation;

import io.althing.node.Outcome;
import io.althing.simulation.check.Checks;
import io.althing.simulation.cluster.CrashPolicy;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.run.TraceListener.TraceKind;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Lets a foreign file fill the disks of all members at once, and checks the way out. The cluster
/// must refuse new data, survive a loss of power, elect a leader, serve a read, renew a lease, and
/// accept a deletion and a compaction. Then it must become writable, although the file stays.
///
/// Each step is repeated until it succeeds. The run fails if a step is left at its end.
final class FullDisksWorkload implements Workload {
    private static final int CLIENT = 951;
    private static final long TICK_NANOS = 50_000_000;
    private static final int VALUES = 40;
    private static final long LEASE = 951_000;
    private static final KeyRange LARGE_KEYS = KeyRange.prefix(Bytes.utf8("~large/"));

    /// The ticks in which the members write their reserve files before the disks are filled.
    private static final int CALM_TICKS = 50;

    private interface Attempt {
        /// Runs `success` if the step has succeeded, at once or later.
        void run(SimMember member, Runnable success);
    }

    /// @param ticks how long an attempt may take before the next one begins
    private record Step(String name, int ticks, Attempt attempt) {}

    private final WorkloadContext context;
    private final SimCluster cluster;
    private final RandomGenerator random;
    private final List<Step> steps = new ArrayList<>();
    private int current;
    private int ticksLeft;
    private int calmTicks;
    private int values;

    FullDisksWorkload(WorkloadContext context) {
        this.context = context;
        this.cluster = context.cluster();
        this.random = context.scheduler().randomness().of("full disks", 0);
    }

    @Override
    public void start() {
        long diskBytes = context.conditions().diskBytes();
        if (diskBytes == 0) {
            return;
        }
        for (int i = 0; i < VALUES; i++) {
            String key = "~large/" + i;
            write("store data", () -> put(key, (int) (diskBytes / 8 / VALUES)), CommandResult.Put.class::isInstance);
        }
        write("grant a lease", () -> Command.GrantLease.ofSeconds(LEASE, 60), _ -> true);
        await("write the reserve files", () -> ++calmTicks > CALM_TICKS);
        await("fill the disks", this::fillDisks);
        await("raise all alarms", () -> hasAlarms(cluster.size()));
        write("refuse new data", () -> put("~new", 0), FullDisksWorkload::isNoSpace);
        await("restart all members", this::restartAll);
        steps.add(new Step("serve a read", 20, this::read));
        steps.add(new Step("renew the lease", 20, FullDisksWorkload::renew));
        for (int i = 0; i < VALUES; i++) {
            var delete = new Command.DeleteRange(KeyRange.single(Bytes.utf8("~large/" + i)), true);
            write("delete a key", () -> delete, CommandResult.Deleted.class::isInstance);
        }
        write(
                "compact",
                () -> new Command.Compact(context.recorder().observedRevision()),
                result -> !isNoSpace(result));
        await("clear all alarms", () -> hasAlarms(0));
        write("accept new data", () -> put("~new", 0), CommandResult.Put.class::isInstance);
        tick();
    }

    private void tick() {
        if (current == steps.size() || context.recorder().isClosed()) {
            return;
        }
        cluster.up().forEach(SimMember::chargeStoreToDisk);
        int step = current;
        if (--ticksLeft <= 0 && context.recorder().anyMember(random).orElse(null) instanceof SimMember member) {
            ticksLeft = steps.get(step).ticks;
            steps.get(step).attempt.run(member, () -> {
                if (current == step) {
                    context.scheduler().trace(TraceKind.CLIENT, "full disks", "done: " + steps.get(step).name);
                    current++;
                    ticksLeft = 0;
                }
            });
        }
        context.scheduler().after(TICK_NANOS, this::tick);
    }

    private void await(String name, BooleanSupplier isDone) {
        steps.add(new Step(name, 1, (_, success) -> {
            if (isDone.getAsBoolean()) {
                success.run();
            }
        }));
    }

    private void write(String name, Supplier<Command> command, Predicate<CommandResult> isExpected) {
        steps.add(new Step(name, 20, (member, success) -> {
            Command next = command.get();
            List<String> written =
                    next instanceof Command.Put put ? List.of(put.value().toString()) : List.of();
            context.recorder().write(CLIENT, member, next, written, call -> {
                if (call.result() instanceof CommandResult result && isExpected.test(result)) {
                    success.run();
                }
            });
        }));
    }

    private Command put(String key, int valueBytes) {
        String value = "f" + ++values + ".".repeat(valueBytes);
        return new Command.Put(Bytes.utf8(key), Bytes.utf8(value), 0, true, false, false);
    }

    private static boolean isNoSpace(CommandResult result) {
        return result instanceof CommandResult.Failed failed && failed.failure() == CommandResult.Failure.NO_SPACE;
    }

    private boolean fillDisks() {
        context.scheduler().trace(TraceKind.FAULT, "nemesis", "fills the disks of all members");
        cluster.members().forEach(member -> member.disk.fillWithForeignFile());
        return true;
    }

    /// The foreign file also takes the space that the members have freed so far.
    private boolean restartAll() {
        CrashPolicy[] policies = CrashPolicy.values();
        cluster.up().forEach(member -> member.crash(policies[random.nextInt(policies.length)]));
        fillDisks();
        cluster.members().forEach(cluster::start);
        return true;
    }

    private boolean hasAlarms(int count) {
        return cluster.members().stream()
                .allMatch(member ->
                        member.isUp() && member.member().store().alarms().size() == count);
    }

    private void read(SimMember member, Runnable success) {
        context.recorder().read(CLIENT, member, RangeQuery.of(LARGE_KEYS), false, call -> {
            if (call.result() instanceof CommandResult.Range range && range.count() == VALUES) {
                success.run();
            }
        });
    }

    private static void renew(SimMember member, Runnable success) {
        member.attempt(() -> member.member().keepAlive(List.of(LEASE), outcome -> {
            if (outcome instanceof Outcome.Answered<List<Long>>(var ttls) && ttls.getFirst() > 0) {
                success.run();
            }
        }));
    }

    @Override
    public long check() {
        Checks.require(current == steps.size(), () -> "a cluster with full disks does not " + steps.get(current).name);
        return steps.size();
    }
}
