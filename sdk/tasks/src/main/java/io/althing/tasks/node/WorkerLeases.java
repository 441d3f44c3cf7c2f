package io.althing.tasks.node;

import io.althing.tasks.control.ControlView;
import io.althing.tasks.control.Resources;
import io.althing.tasks.wire.Endpoint;
import io.althing.tasks.wire.WireMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Leases workers to callers in the order of their requests, as long as the node has enough
/// resources. The caller then sends tasks directly to the leased worker. The lock of the node's
/// endpoint guards this class.
final class WorkerLeases {
    private static final class Lease {
        final String holder;
        final WireMessage.WantLease request;
        int bundle;
        boolean toldBusy;
        boolean toldWanted;
        boolean blocked;
        WorkerPool.@Nullable Claim claim;
        WorkerPool.@Nullable Worker worker;

        Lease(String holder, WireMessage.WantLease request) {
            this.holder = holder;
            this.request = request;
        }
    }

    private final Endpoint endpoint;
    private final ControlView.Node node;
    private final WorkerPool pool;
    private final List<Lease> leases = new ArrayList<>();
    private ControlView view = new ControlView(-1, List.of(), List.of(), List.of(), List.of());

    WorkerLeases(Endpoint endpoint, ControlView.Node node, WorkerPool pool) {
        this.endpoint = endpoint;
        this.node = node;
        this.pool = pool;
        endpoint.on(WireMessage.WantLease.class, (from, request) -> {
            leases.add(new Lease(from.address(), request));
            schedule();
        });
        endpoint.on(
                WireMessage.EndLease.class,
                (from, end) -> end(
                        lease -> lease.holder.equals(from.address()) && lease.request.id() == end.lease(),
                        end.reusable()));
        endpoint.on(WireMessage.Blocked.class, (from, message) -> {
            for (Lease lease : leases) {
                if (lease.worker != null && lease.worker.address.equals(from.address())) {
                    lease.blocked = message.blocked();
                }
            }
            schedule();
        });
        endpoint.onLoss((peer, loss) -> end(lease -> lease.holder.equals(peer), false));
    }

    void update(ControlView next) {
        view = next;
        end(
                lease -> next.group(lease.request.demand().group())
                        .filter(ControlView.Group::removed)
                        .isPresent(),
                false);
    }

    private void end(Predicate<Lease> which, boolean reusable) {
        List<Lease> ended = leases.stream().filter(which).toList();
        leases.removeAll(ended);
        for (Lease lease : ended) {
            if (lease.claim != null) {
                pool.withdraw(lease.claim);
            }
        }
        for (Lease lease : ended) {
            if (lease.worker != null && reusable) {
                pool.giveBack(lease.worker);
            } else if (lease.worker != null) {
                lease.worker.kill();
            }
        }
        schedule();
    }

    private void schedule() {
        for (Lease lease : List.copyOf(leases)) {
            Optional<ControlView.Job> job = view.job(lease.request.job());
            if (lease.claim != null || job.isEmpty()) {
                continue;
            }
            Optional<Integer> bundle = Resources.bundles(view, node, lease.request.demand()).stream()
                    .filter(index -> fits(lease.request.demand(), index))
                    .findFirst();
            if (bundle.isPresent()) {
                lease.bundle = bundle.get();
                lease.claim =
                        new WorkerPool.Claim(job.get(), List.of(), false, worker -> grant(lease, worker), reason -> {
                            endpoint.send(lease.holder, new WireMessage.Denied(lease.request.id(), reason));
                            end(lease::equals, false);
                        });
                pool.claim(lease.claim);
            } else {
                waitFor(lease);
            }
        }
    }

    private void grant(Lease lease, WorkerPool.Worker worker) {
        lease.worker = worker;
        worker.onEnd = reason -> end(lease::equals, false);
        endpoint.send(lease.holder, new WireMessage.Granted(lease.request.id(), worker.address));
    }

    private void waitFor(Lease lease) {
        if (!lease.toldBusy) {
            lease.toldBusy = true;
            endpoint.send(lease.holder, new WireMessage.Busy(lease.request.id()));
        }
        for (Lease other : leases) {
            boolean sameQueue =
                    other.holder.equals(lease.holder) && other.request.queue().equals(lease.request.queue());
            if (other.claim != null && !other.toldWanted && !sameQueue) {
                other.toldWanted = true;
                endpoint.send(other.holder, new WireMessage.Wanted(other.request.id()));
            }
        }
    }

    /// Returns whether the demand fits beside the current leases. As in Ray, a task that requests
    /// no CPU reserves none, but at most one such task runs per CPU. A task that is blocked on an
    /// object releases its CPU for other tasks.
    private boolean fits(ControlView.Demand demand, int bundle) {
        Map<String, Double> free = Resources.unreserved(view, node, demand.group(), bundle);
        int withoutCpu = 0;
        for (Lease lease : leases) {
            ControlView.Demand other = lease.request.demand();
            if (lease.claim != null && other.group().equals(demand.group()) && lease.bundle == bundle) {
                Map<String, Double> used = new HashMap<>(other.resources());
                if (lease.blocked) {
                    used.remove(Resources.CPU);
                } else if (!used.containsKey(Resources.CPU)) {
                    withoutCpu++;
                }
                Resources.subtract(free, used);
            }
        }
        return Resources.fit(demand.resources(), free)
                && (demand.resources().containsKey(Resources.CPU)
                        || withoutCpu < Math.max(1, node.resources().getOrDefault(Resources.CPU, 1.0)));
    }
}
