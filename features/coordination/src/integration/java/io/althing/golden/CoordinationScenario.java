package io.althing.golden;

import static io.althing.store.data.Bytes.utf8;

import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationRequest.Acquire;
import io.althing.feature.coordination.state.CoordinationRequest.AcquireOptions;
import io.althing.feature.coordination.state.CoordinationRequest.AcquireWorkerNumber;
import io.althing.feature.coordination.state.CoordinationRequest.Cancel;
import io.althing.feature.coordination.state.CoordinationRequest.ChangeCounter;
import io.althing.feature.coordination.state.CoordinationRequest.CounterChange;
import io.althing.feature.coordination.state.CoordinationRequest.DescribeSession;
import io.althing.feature.coordination.state.CoordinationRequest.ForceRelease;
import io.althing.feature.coordination.state.CoordinationRequest.Proclaim;
import io.althing.feature.coordination.state.CoordinationRequest.Rate;
import io.althing.feature.coordination.state.CoordinationRequest.Release;
import io.althing.feature.coordination.state.CoordinationRequest.RenewWorkerNumber;
import io.althing.feature.coordination.state.CoordinationRequest.ResizeSemaphore;
import io.althing.feature.coordination.state.CoordinationRequest.TakePermits;
import io.althing.feature.coordination.state.CoordinationTables.SessionClient;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import java.util.List;

/// Every operation and table of the feature `coordination`.

record CoordinationScenario(Recording log) {
    private static final List<ResourceRequest> LOCK = resource(ResourceType.LOCK, "jobs", ResourceRequest.ALL);

    void run() {
        OwnerId ada = owner("ada");
        OwnerId bob = owner("bob");
        OwnerId expired = owner("expired");
        acquire(ada, 1, LOCK, AcquireOptions.WAIT);
        acquire(bob, 2, LOCK, AcquireOptions.WAIT);
        write(new Release(ada, 3, LOCK, false));
        acquire(ada, 4, LOCK, AcquireOptions.WAIT);
        write(new Cancel(ada, 4, LOCK, true));
        write(new Cancel(ada, 22, LOCK, true));
        acquire(ada, 5, LOCK, new AcquireOptions(true, false, 3, 0, 0));

        var semaphore = resource(ResourceType.SEMAPHORE, "connections", 2);
        acquire(bob, 6, semaphore, new AcquireOptions(false, true, 0, Recording.LONG.toSeconds(), 5));
        write(new ResizeSemaphore(
                resource(ResourceType.SEMAPHORE, "connections", 8).getFirst()));
        acquire(bob, 7, resource(ResourceType.BARRIER, "start", 1), new AcquireOptions(true, false, 0, 0, 1));
        var election = resource(ResourceType.ELECTION, "leader", ResourceRequest.ALL);
        long token = acquire(bob, 8, election, AcquireOptions.TRY);
        acquire(bob, 20, resource(ResourceType.LOCK, "step", ResourceRequest.ALL), AcquireOptions.TRY);
        write(new CoordinationRequest.RequireHeld(
                List.of(new CoordinationRequest.Held(bob, election.getFirst(), token)),
                new Release(bob, 21, resource(ResourceType.LOCK, "step", ResourceRequest.ALL), false)));
        write(new Proclaim(bob, utf8("leader"), utf8("192.0.2.1")));
        write(new ForceRelease(bob, election.getFirst().id(), token, "operator"));
        acquire(expired, 9, election, AcquireOptions.TRY);
        log.expire(expired.session());

        write(new ChangeCounter(utf8("orders"), 10, CounterChange.ADD, 5, 0));
        for (int request = 100; request <= 164; request++) {
            write(new ChangeCounter(utf8("busy"), request, CounterChange.ADD, 1, 0));
        }
        write(new TakePermits(utf8("requests"), new Rate(10, Recording.LONG.toMillis(), 10), 3));
        for (int user = 0; user < 5; user++) {
            write(new TakePermits(utf8("user-" + user), new Rate(10, Recording.LONG.toMillis(), 10), 1));
        }
        write(new CoordinationRequest.DeleteSemaphore(utf8("unused")));
        write(new AcquireWorkerNumber(bob, utf8("old"), 16));
        write(new RenewWorkerNumber(bob, utf8("old"), 0, 1_000, true));
        write(new AcquireWorkerNumber(bob, utf8("free"), 16));
        write(new RenewWorkerNumber(bob, utf8("free"), 0, log.laterMillis(), true));
        write(new AcquireWorkerNumber(ada, utf8("ids"), 16));
        write(new RenewWorkerNumber(ada, utf8("ids"), 0, log.laterMillis(), false));
    }

    private long write(CoordinationRequest request) {
        return log.write(CoordinationModule.MACHINE, request).revision();
    }

    private OwnerId owner(String name) {
        long session = log.grantLease();
        write(new DescribeSession(
                session,
                Recording.LONG.toSeconds(),
                "service of " + name,
                name,
                new SessionClient("web-3", "billing", "10.0.0.7")));
        return new OwnerId(session, name);
    }

    private long acquire(OwnerId owner, long request, List<ResourceRequest> resources, AcquireOptions options) {
        return write(new Acquire(owner, request, resources, options, utf8("value")));
    }

    private static List<ResourceRequest> resource(ResourceType type, String name, int units) {
        return List.of(new ResourceRequest(type, utf8(name), units));
    }
}
