package io.althing.feature.tasks.simulation;

import io.althing.feature.tasks.state.TaskModule;
import io.althing.feature.tasks.state.TaskOperation;
import io.althing.feature.tasks.state.TaskTables;
import io.althing.feature.tasks.state.TaskTables.Phase;
import io.althing.node.Outcome;
import io.althing.platform.read.OwnState;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.check.HistoryRecorder;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.workload.RecordedCall;
import io.althing.simulation.workload.RequestRecorder;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Simulates a node and a driver that share one session. The driver creates actors and placement
/// groups. The node starts every actor that a member shows as placed on it, even if that member
/// lags behind. The node acknowledges calls only while it is certain that its lease has not
/// expired. Some sessions are closed, some expire, and some are revoked without the host noticing.
final class SimulatedHost {
    private static final long THINK_NANOS = 120_000_000L;
    private static final int TTL_SECONDS = 2;
    private static final long SECOND = 1_000_000_000L;

    /// The state of one session.
    private static final class Life {
        final long lease;
        final SortedMap<String, Long> hosted = new TreeMap<>();
        final TreeSet<String> started = new TreeSet<>();
        long safeUntilNanos;
        int job;

        /// The number of steps for which the host remains cut off from the cluster; 0 while it is
        /// connected.
        int silentSteps;

        Life(long lease) {
            this.lease = lease;
        }

        String node() {
            return "node-" + lease;
        }
    }

    private final int client;
    private final HistoryRecorder history;
    private final RequestRecorder recorder;
    private final RandomGenerator random;
    private final ActorCheck check;
    private final long safeNanos;
    private Life life;
    private int lastId;
    private String lastGroup = "";

    SimulatedHost(int client, WorkloadContext context, ActorCheck check) {
        this.client = client;
        this.history = context.history(TaskModule.NUMBER);
        this.recorder = context.recorder();
        this.random = context.scheduler().randomness().of("tasks", client);
        this.check = check;
        this.safeNanos =
                (long) (TTL_SECONDS * SECOND * (1 - context.conditions().clockDrift()));
        this.life = new Life(0);
    }

    void next() {
        recorder.after(client, random.nextLong(THINK_NANOS), () -> {
            if (!recorder.isClosed()) {
                if (recorder.nowNanos() < life.safeUntilNanos) {
                    life.hosted.forEach((actor, token) -> check.acknowledged(actor, token, recorder.nowNanos()));
                }
                recorder.anyMember(random).ifPresent(this::step);

                next();
            }
        });
    }

    private void step(SimMember member) {
        Life now = life;
        if (now.lease == 0) {
            join(member);
        } else if (now.silentSteps > 0) {
            now.silentSteps--;
            // Actors have their own connections, so they can still write.
            fencedWrite(member, now);
        } else if (now.job != 0) {
            renew(member, now);
            member.attempt(() -> startActors(member, now));
            act(member, now);
        }
    }

    private void join(SimMember member) {
        Life joining = new Life(client * 1_000_000L + ++lastId);
        life = joining;
        var offer = new TaskTables.Offer("host-" + client, "", "", cpus(4), new TreeMap<>());
        var program = new TaskTables.Program("", List.of(), new TreeMap<>());
        recorder.write(
                client,
                member,
                Command.GrantLease.ofSeconds(joining.lease, TTL_SECONDS),
                List.of(),
                _ -> send(
                        member,
                        new TaskOperation.Open(joining.lease, TTL_SECONDS * 1_000L, "secret", ""),
                        _ -> send(
                                member,
                                new TaskOperation.RegisterNode(joining.lease, joining.node(), offer, ""),
                                _ -> send(member, new TaskOperation.StartJob(joining.lease, program, ""), call -> {
                                    if (call.result()
                                            instanceof CommandResult.ModuleResult(var _, TaskModule.JobStarted job)) {
                                        joining.job = job.id();
                                    } else {
                                        leave(joining);
                                    }
                                }))));
    }

    private void leave(Life ended) {
        if (life.lease == ended.lease) {
            life = new Life(0);
        }
    }

    private void renew(SimMember member, Life now) {
        long sentNanos = recorder.nowNanos();
        member.attempt(() -> member.member().keepAlive(now.lease, outcome -> {
            if (outcome instanceof Outcome.Answered<Long>(var seconds) && seconds > 0) {
                now.safeUntilNanos = Math.max(now.safeUntilNanos, sentNanos + safeNanos);
            } else if (outcome instanceof Outcome.Answered<Long>) {
                leave(now);
            }
        }));
    }

    private void startActors(SimMember member, Life now) {
        Map<String, Long> starting = OwnState.read(member.member(), TaskModule.NUMBER, keys -> {
            Map<String, Long> found = new TreeMap<>();
            TaskTables.ACTORS
                    .all()
                    .scan(keys)
                    .filter(row -> row.value().phase() == Phase.STARTING
                            && row.value().node().equals(now.node()))
                    .forEach(row -> found.put(row.key(), row.value().incarnation()));
            return found;
        });
        starting.forEach((actor, token) -> {
            if (now.started.add(actor + " " + token)) {
                now.hosted.put(actor, token);
                recorder.after(
                        client,
                        0,
                        () -> send(member, new TaskOperation.StartActor(actor, token, "worker", ""), _ -> {}));
            }
        });
    }

    private void act(SimMember member, Life now) {
        int choice = random.nextInt(100);
        if (choice < 14) {
            createActor(member, now);
        } else if (choice < 18) {
            lastGroup = "group-" + client + "-" + ++lastId;
            var strategy = TaskTables.Strategy.values()[random.nextInt(TaskTables.Strategy.values().length)];
            var bundles = Collections.nCopies(2, new TaskTables.Bundle(cpus(1)));
            send(
                    member,
                    new TaskOperation.CreateGroup(
                            lastGroup, new TaskTables.GroupSpec(now.job, "", "", strategy, bundles, "")),
                    _ -> {});
        } else if (choice < 21) {
            send(member, new TaskOperation.RemoveGroup(lastGroup, ""), _ -> {});
        } else if (choice < 27 && !now.hosted.isEmpty()) {
            var crashed = now.hosted.pollFirstEntry();
            var stop =
                    new TaskOperation.StopActor(crashed.getKey(), crashed.getValue(), true, "its worker has ended", "");
            send(member, stop, _ -> {});
            // Send the request again later: the SDK retries requests, and the first attempt can arrive late.
            recorder.after(client, random.nextLong(SECOND), () -> send(member, stop, _ -> {}));
        } else if (choice == 97) {
            leave(now);
            send(member, new TaskOperation.Close(now.lease, ""), _ -> {});
        } else if (choice >= 98) {
            now.silentSteps = random.nextInt(10, 70);
            // The wait after a revocation is independent of the wall clocks only from feature level 2 on.
            if (choice == 99 && history.isSteady()) {
                recorder.write(client, member, new Command.RevokeLease(now.lease), List.of(), _ -> {});
            }
        } else if (choice > 80) {
            fencedWrite(member, now);
        }
    }

    private void createActor(SimMember member, Life now) {
        var spec = new TaskTables.ActorSpec(
                now.job,
                "",
                random.nextInt(3) == 0 ? "named" : "",
                "Counter",
                random.nextBoolean(),
                "",
                now.node(),
                cpus(random.nextInt(2)),
                random.nextInt(4) == 0 ? lastGroup : "",
                random.nextInt(-1, 2),
                new int[] {-1, -1, 0, 1}[random.nextInt(4)],
                0,
                -1,
                "");
        send(member, new TaskOperation.CreateActor("actor-" + client + "-" + ++lastId, spec, Bytes.EMPTY), _ -> {});
    }

    private void fencedWrite(SimMember member, Life now) {
        if (!now.hosted.isEmpty()) {
            var actor = List.copyOf(now.hosted.entrySet()).get(random.nextInt(now.hosted.size()));
            var fence = new TaskOperation.CheckIncarnation(actor.getKey(), actor.getValue());
            send(member, fence, call -> {
                if (call.result() instanceof CommandResult.ModuleResult(var revision, var response)
                        && response instanceof TaskModule.Accepted) {
                    check.written(fence, revision);
                }
            });
        }
    }

    private void send(SimMember member, TaskOperation operation, Consumer<RecordedCall> then) {
        if (member.isUp() && !recorder.isClosed()) {
            recorder.write(client, member, TaskModule.MACHINE.command(operation), List.of(), then);
        } else if (life.job == 0) {
            leave(life);
        }
    }

    private static SortedMap<String, Long> cpus(long count) {
        return new TreeMap<>(Map.of("CPU", count));
    }
}
