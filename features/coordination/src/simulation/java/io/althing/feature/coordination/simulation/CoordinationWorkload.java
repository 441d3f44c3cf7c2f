package io.althing.feature.coordination.simulation;

import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.node.Outcome;
import io.althing.platform.state.Refusal;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.script.SimConditions;
import io.althing.simulation.workload.RequestRecorder;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Simulates clients of locks, semaphores, elections and counters. The clients acquire several
/// resources at once, wait, cancel, retry requests that got no response, hold and release
/// resources, and crash.
public final class CoordinationWorkload implements Workload {
    public static final int PERMITS = 2;

    /// All resources that the clients use, each as a request for all its units.
    public static final List<ResourceRequest> RESOURCES = List.of(
            new ResourceRequest(ResourceType.LOCK, Bytes.utf8("one"), ResourceRequest.ALL),
            new ResourceRequest(ResourceType.LOCK, Bytes.utf8("two"), ResourceRequest.ALL),
            new ResourceRequest(ResourceType.SEMAPHORE, Bytes.utf8("pool"), PERMITS),
            new ResourceRequest(ResourceType.ELECTION, Bytes.utf8("chair"), ResourceRequest.ALL));

    private static final long SECOND = 1_000_000_000L;
    private static final int POLLS_MAX = 20;

    /// The counter that all clients add to.
    public static final Bytes COUNTER = Bytes.utf8("counter");

    private final WorkloadContext context;
    private final SimScheduler scheduler;
    private final RequestRecorder recorder;
    private final SimConditions simConditions;
    private final ReportedOutcomes reported = new ReportedOutcomes();
    private long lastRequest;
    private long lastSession = 1L << 40;

    CoordinationWorkload(WorkloadContext context) {
        this.context = context;
        this.scheduler = context.scheduler();
        this.recorder = context.recorder();
        this.simConditions = context.conditions();
    }

    @Override
    public long check() {
        var held = new CoordinationCheck(
                context.history(CoordinationModule.NUMBER).history(),
                reported.cancelledRequests(),
                reported.forcedReleases());
        held.check(reported.holds());
        held.checkCounter(reported.counterRanges(), reported.requestedNumbers());
        return held.checked();
    }

    @Override
    public long requests() {
        return reported.holds().size();
    }

    @Override
    public void start() {
        for (int i = 1; i <= simConditions.claimants(); i++) {
            int client = simConditions.clients() + simConditions.lockers() + simConditions.watchers() + i;
            RandomGenerator random = scheduler.randomness().of("claimant", client);
            recorder.after(client, random.nextLong(SECOND), () -> open(client, random));
        }
    }

    private void open(int client, RandomGenerator random) {
        if (recorder.isClosed()) {
            return;
        }
        SimMember member = recorder.anyMember(random).orElse(null);
        if (member == null) {
            again(client, random);
            return;
        }
        long session = ++lastSession;
        long ttlSeconds = random.nextLong(1, 4);
        recorder.write(client, member, Command.GrantLease.ofSeconds(session, ttlSeconds), List.of(), recordedCall -> {
            if (recordedCall.result() instanceof CommandResult.LeaseGranted) {
                new ClientSession(client, random, session, ttlSeconds * SECOND).begin();
            } else {
                again(client, random);
            }
        });
    }

    private void again(int client, RandomGenerator random) {
        recorder.after(client, random.nextLong(SECOND), () -> open(client, random));
    }

    /// Simulates one session of a client, from the grant of its lease until it ends.
    private final class ClientSession {
        private final int client;
        private final RandomGenerator random;
        private final OwnerId who;
        private final long ttlNanos;
        private boolean isOver;

        ClientSession(int client, RandomGenerator random, long session, long ttlNanos) {
            this.client = client;
            this.random = random;
            this.who = new OwnerId(session, "owner");
            this.ttlNanos = ttlNanos;
        }

        void begin() {
            keepAlive();
            if (random.nextInt(3) == 0) {
                send(
                        new CoordinationRequest.DescribeSession(who.session(), random.nextLong(3), "", "", null),
                        (coordinationResponse, revision) -> acquire());
            } else {
                acquire();
            }
        }

        private void later(long nanos, Runnable task) {
            recorder.after(client, nanos, () -> {
                if (!isOver && !recorder.isClosed()) {
                    task.run();
                }
            });
        }

        private void keepAlive() {
            later(ttlNanos / 3, () -> {
                recorder.anyMember(random)
                        .ifPresent(member ->
                                member.attempt(() -> member.member().keepAlive(who.session(), this::renewed)));
                keepAlive();
            });
        }

        private void renewed(Outcome<Long> outcome) {
            if (outcome instanceof Outcome.Answered<Long>(var seconds) && seconds == 0) {
                recorder.after(client, 0, this::over);
            }
        }

        private void over() {
            if (!isOver) {
                isOver = true;
                again(client, random);
            }
        }

        private interface Then {
            void next(ModuleResponse coordinationResponse, long revision);
        }

        /// Sends the request, and retries it until there is a response. The retries must not take
        /// effect a second time.
        private void send(CoordinationRequest coordinationRequest, Then then) {
            SimMember member = recorder.anyMember(random).orElse(null);
            if (member == null) {
                later(SECOND / 5, () -> send(coordinationRequest, then));
                return;
            }
            boolean isDeferred =
                    coordinationRequest instanceof CoordinationRequest.Acquire acquire && acquire.request() % 3 == 0;
            recorder.write(
                    client,
                    member,
                    CoordinationModule.MACHINE.command(coordinationRequest),
                    isDeferred,
                    List.of(),
                    recordedCall -> {
                        if (isOver) {
                            return;
                        }
                        if (recordedCall.result() instanceof CommandResult.ModuleResult moduleResult) {
                            then.next(moduleResult.response(), moduleResult.revision());
                        } else {
                            later(random.nextLong(SECOND / 5), () -> send(retry(coordinationRequest), then));
                        }
                    });
        }

        private static CoordinationRequest retry(CoordinationRequest coordinationRequest) {
            return coordinationRequest
                            instanceof CoordinationRequest.Release(var who, var request, var resourceRequests, var _)
                    ? new CoordinationRequest.Release(who, request, resourceRequests, true)
                    : coordinationRequest;
        }

        private void acquire() {
            boolean waits = random.nextInt(4) > 0;
            long holdSeconds = random.nextInt(5) == 0 ? random.nextLong(1, 3) : 0;
            CoordinationRequest.AcquireOptions acquireOptions =
                    new CoordinationRequest.AcquireOptions(waits, false, 0, holdSeconds, 0);
            CoordinationRequest.Acquire operation =
                    new CoordinationRequest.Acquire(who, ++lastRequest, parts(), sized(acquireOptions), Bytes.EMPTY);
            send(operation, (coordinationResponse, revision) -> acquired(operation, coordinationResponse));
        }

        /// Returns the options with the semaphore's number of permits, because any request may be
        /// the one that creates the semaphore.
        private static CoordinationRequest.AcquireOptions sized(CoordinationRequest.AcquireOptions acquireOptions) {
            return new CoordinationRequest.AcquireOptions(
                    acquireOptions.waits(),
                    acquireOptions.barges(),
                    acquireOptions.priority(),
                    acquireOptions.holdSeconds(),
                    PERMITS);
        }

        private List<ResourceRequest> parts() {
            List<ResourceRequest> resourceRequests = new ArrayList<>();
            for (ResourceRequest resourceRequest : RESOURCES) {
                if (random.nextInt(3) == 0) {
                    boolean isShared = resourceRequest.resourceType() == ResourceType.SEMAPHORE
                            || resourceRequest.resourceType() == ResourceType.LOCK && random.nextBoolean();
                    resourceRequests.add(
                            isShared
                                    ? new ResourceRequest(resourceRequest.resourceType(), resourceRequest.name(), 1)
                                    : resourceRequest);
                }
            }
            return resourceRequests.isEmpty() ? List.of(RESOURCES.getFirst()) : resourceRequests;
        }

        private void acquired(CoordinationRequest.Acquire operation, ModuleResponse coordinationResponse) {
            switch (coordinationResponse) {
                case CoordinationResponse.Granted(var tokens) -> hold(operation, tokens);
                case CoordinationResponse.Waiting _ -> await(operation, POLLS_MAX);
                case CoordinationResponse.Busy _, CoordinationResponse.Cancelled _ ->
                    later(random.nextLong(SECOND), this::acquire);
                case Refusal _ -> over();
                default -> throw new AssertionError("unexpected response to an acquisition: " + coordinationResponse);
            }
        }

        private void await(CoordinationRequest.Acquire operation, int polls) {
            later(random.nextLong(SECOND / 5), () -> {
                if (polls == 0) {
                    cancel(operation);
                    return;
                }
                SimMember member = recorder.anyMember(random).orElse(null);
                ModuleResponse seen = member == null
                        ? null
                        : new CoordinationQueries(member.member().store().keys(CoordinationModule.NUMBER))
                                .outcome(operation);
                if (seen instanceof CoordinationResponse.Granted) {
                    acquired(operation, seen);
                } else {
                    // Poll again: this member may lag behind.
                    await(operation, polls - 1);
                }
            });
        }

        private void cancel(CoordinationRequest.Acquire operation) {
            reported.cancelling(who, operation.request(), recorder.observedRevision());
            CoordinationRequest cancel = new CoordinationRequest.Cancel(
                    who, operation.request(), operation.resources(), random.nextBoolean());
            send(cancel, (coordinationResponse, revision) -> {
                if (coordinationResponse instanceof CoordinationResponse.Cancelled) {
                    reported.cancelled(who, operation.request(), revision);
                    if (random.nextBoolean()) {
                        // Simulate a member that forwards the cancelled request late.
                        send(operation, (late, _) -> acquired(operation, late));
                        return;
                    }
                }
                acquired(operation, coordinationResponse);
            });
        }

        private void hold(CoordinationRequest.Acquire operation, List<Long> tokens) {
            for (int i = 0; i < tokens.size(); i++) {
                reported.holds()
                        .add(new ReportedOutcomes.ReportedHold(
                                who, operation.resources().get(i), tokens.get(i)));
            }
            later(random.nextLong(2 * SECOND), () -> {
                switch (random.nextInt(8)) {
                    // The client crashes and never releases its resources.
                    case 0 -> over();
                    case 1 -> {
                        recorder.anyMember(random)
                                .ifPresent(member -> recorder.write(
                                        client,
                                        member,
                                        new Command.RevokeLease(who.session()),
                                        List.of(),
                                        recordedCall -> {}));
                        over();
                    }
                    case 2 -> count(() -> release(operation));
                    case 3 -> {
                        force();
                        release(operation);
                    }
                    default -> release(operation);
                }
            });
        }

        private void release(CoordinationRequest.Acquire operation) {
            CoordinationRequest.Release release =
                    new CoordinationRequest.Release(who, ++lastRequest, operation.resources(), false);
            send(release, (coordinationResponse, revision) -> {
                if (coordinationResponse instanceof Refusal) {
                    // The release failed as a whole because one resource was lost. Release the others.
                    send(retry(release), (rest, _) -> later(random.nextLong(SECOND / 2), this::acquire));
                } else {
                    later(random.nextLong(SECOND / 2), this::acquire);
                }
            });
        }

        /// Releases a random resource by force, as an operator does. The member's state may be out
        /// of date and show a former holder; the request is then rejected.
        private void force() {
            SimMember member = recorder.anyMember(random).orElse(null);
            ResourceRequest resourceRequest = RESOURCES.get(random.nextInt(RESOURCES.size()));
            if (member == null) {
                return;
            }
            for (CoordinationQueries.Holder holder : new CoordinationQueries(
                            member.member().store().keys(CoordinationModule.NUMBER))
                    .status(resourceRequest.id(), 1)
                    .holders()) {
                String by = "client " + client;
                CoordinationRequest force = new CoordinationRequest.ForceRelease(
                        holder.ownerId(), resourceRequest.id(), holder.token(), by);
                recorder.write(client, member, CoordinationModule.MACHINE.command(force), List.of(), recordedCall -> {
                    if (recordedCall.result()
                            instanceof CommandResult.ModuleResult(long revision, CoordinationResponse.Done _)) {
                        reported.forcedReleases()
                                .add(new ReportedOutcomes.ForcedRelease(
                                        holder.ownerId(), resourceRequest, holder.token(), by, revision));
                    }
                });
            }
        }

        private void count(Runnable then) {
            long wanted = random.nextLong(1, 100);
            reported.requestNumbers(wanted);
            send(
                    new CoordinationRequest.ChangeCounter(
                            COUNTER, ++lastRequest, CoordinationRequest.CounterChange.ADD, wanted, 0),
                    (coordinationResponse, revision) -> {
                        if (!(coordinationResponse
                                instanceof CoordinationResponse.CounterChanged(var before, var after, var _))) {
                            throw new AssertionError("unexpected response of a counter: " + coordinationResponse);
                        }
                        reported.counterRanges().add(new ReportedOutcomes.CounterRange(before, after));
                        then.run();
                    });
        }
    }
}
