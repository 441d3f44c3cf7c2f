package io.althing.feature.coordination.simulation;

import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.simulation.workload.Visit;
import io.althing.simulation.workload.Visitor;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.stream.Stream;

/// Abandons locks, queues, latches, rate limits and pools of worker numbers with new names, and
/// deletes a semaphore.
final class CoordinationVisitor implements Visitor {

    @Override
    public void visit(Visit visit) {

        var holder = new OwnerId(visit.lease(), "holder");
        var waiter = new OwnerId(visit.lease(), "waiter");
        Bytes name = Bytes.utf8(visit.name("job"));
        var lock = List.of(new ResourceRequest(ResourceType.LOCK, name, ResourceRequest.ALL));
        var barrier = List.of(new ResourceRequest(ResourceType.BARRIER, name, 1));
        var rate = new CoordinationRequest.Rate(10, 1_000, 10);
        Stream.of(
                        new CoordinationRequest.DescribeSession(holder.session(), 1, "holder", "", null),
                        new CoordinationRequest.Acquire(holder, 1, lock, CoordinationRequest.AcquireOptions.WAIT, name),
                        new CoordinationRequest.Acquire(waiter, 1, lock, CoordinationRequest.AcquireOptions.WAIT, name),
                        new CoordinationRequest.Cancel(waiter, 1, lock, true),
                        new CoordinationRequest.Acquire(waiter, 2, lock, CoordinationRequest.AcquireOptions.WAIT, name),
                        new CoordinationRequest.Acquire(
                                holder, 2, barrier, new CoordinationRequest.AcquireOptions(true, false, 0, 0, 1), name),
                        new CoordinationRequest.ChangeCounter(name, 1, CoordinationRequest.CounterChange.SET, 1, 0),
                        new CoordinationRequest.ChangeCounter(
                                name, 2, CoordinationRequest.CounterChange.COUNT_DOWN, 1, 0),
                        new CoordinationRequest.TakePermits(name, rate, 3),
                        new CoordinationRequest.ResizeSemaphore(new ResourceRequest(ResourceType.SEMAPHORE, name, 3)),
                        new CoordinationRequest.DeleteSemaphore(name),
                        new CoordinationRequest.AcquireWorkerNumber(holder, name, 4),
                        new CoordinationRequest.RenewWorkerNumber(holder, name, 0, visit.nowMillis(), false))
                .forEach(request -> visit.write(CoordinationModule.MACHINE, request));
    }
}
