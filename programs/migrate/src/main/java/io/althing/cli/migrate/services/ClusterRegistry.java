package io.althing.cli.migrate.services;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.DeregisterInstanceRequest;
import io.althing.api.v1.FailingCheck;
import io.althing.api.v1.InstanceHealth;
import io.althing.api.v1.InstanceId;
import io.althing.api.v1.InstanceState;
import io.althing.api.v1.ListInstancesRequest;
import io.althing.api.v1.ListInstancesResponse;
import io.althing.api.v1.RegisterInstanceRequest;
import io.althing.api.v1.ReportHealthRequest;
import io.althing.api.v1.ServiceInstance;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.engine.Waits;
import io.althing.cli.migrate.services.Registration.Role;
import io.althing.client.Althing;
import io.althing.client.discovery.ServiceAdmin.ServiceSummary;
import io.althing.client.error.AlthingException;
import io.althing.client.error.OverloadedException;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.migration.RegistryCalls;
import io.althing.client.rpc.Answer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The cluster's registry, as the clients of the source's protocol see it.
///
/// The copies of the old registry's instances all have one lease. A copy has an id that no
/// application uses. So the migration can never overwrite or remove an instance that an application
/// has just registered at the same address.
final class ClusterRegistry implements BridgedRegistry {
    private final Althing althing;
    private final RegistryCalls calls;
    private final RegistrySystem system;
    private final BridgeScope scope;
    private volatile long lease;

    @GuardedBy("this")
    private long renewedNanos;

    ClusterRegistry(Althing althing, RegistrySystem system, BridgeScope scope) {
        this.althing = althing;
        this.calls = althing.migrations().registry();
        this.system = system;
        this.scope = scope;
    }

    private static <T> T await(Answer<T> answer) throws IOException {
        try {
            return answer.await();
        } catch (UnavailableException | UnknownOutcomeException | OverloadedException e) {
            throw new IOException("the cluster does not respond: " + e.getMessage(), e);
        } catch (AlthingException e) {
            throw Thread.currentThread().isInterrupted()
                    ? Waits.interrupted()
                    : new JsonServer.Refused(0, "the cluster has refused a request: " + e.getMessage());
        }
    }

    @Override
    public List<Registration> read(BiConsumer<String, String> omissions) throws IOException {
        List<String> services = await(althing.serviceAdmin().services(scope.prefix())).stream()
                .map(ServiceSummary::name)
                .filter(scope::includes)
                .toList();
        return BridgeScope.readAll(services, service -> instances(service, omissions));
    }

    private List<Registration> instances(String service, BiConsumer<String, String> omissions) throws IOException {
        ListInstancesResponse response = await(calls.listInstances(
                ListInstancesRequest.newBuilder().setService(service).build()));
        List<FailingCheck> maintenance = response.getFailingList().stream()
                .filter(check -> check.getTitle().endsWith("Maintenance Mode"))
                .toList();
        List<Registration> found = new ArrayList<>();
        for (ServiceInstance listed : response.getInstancesList()) {
            InstanceId id = listed.getInstance().getId();
            boolean isInMaintenance = maintenance.stream()
                    .anyMatch(check -> check.getNode().equals(id.getNode())
                            && List.of("", id.getName()).contains(check.getInstance()));
            String mark = listed.getInstance().getLabelsMap().get(BridgeScope.MARK);
            system.fromCluster(listed, isInMaintenance, scope, omissions).ifPresent(each -> {
                if (mark == null) {
                    found.add(each);
                } else if (mark.equals(scope.mark())) {
                    Role role = lease != 0 && listed.getLease() == lease ? Role.COPY : Role.STALE_COPY;
                    found.add(new Registration(each.endpoint(), each.description(), role, id.getName(), id.getNode()));
                } else {
                    omissions.accept(BridgeScope.OTHER_COPIES, each.endpoint().toString());
                }
            });
        }
        return found;
    }

    /// Renews the lease unless that has just been done, and grants a new one if it has expired.
    private synchronized long renewedLease() throws IOException {
        if (lease == 0 || Waits.hasPassed(scope.keep().dividedBy(8), renewedNanos)) {
            long began = System.nanoTime();
            if (lease == 0 || await(althing.leases().renew(lease)).isEmpty()) {
                lease = await(althing.leases().grant(scope.keep())).id();
            }
            renewedNanos = began;
        }
        return lease;
    }

    @Override
    public void put(Registration original, @Nullable Registration copy) throws IOException {
        var request = RegisterInstanceRequest.newBuilder()
                .setInstance(system.toCluster(original)
                        .setId(InstanceId.newBuilder().setName(original.copyId()))
                        .putLabels(BridgeScope.MARK, scope.mark()))
                .setLease(renewedLease());
        InstanceHealth health = original.description().health();
        if (copy != null) {
            report(idOf(copy), health);
        } else if (health != InstanceHealth.PASSING) {
            // The new copy must get no calls before it has its health.
            report(
                    await(calls.register(request.setState(InstanceState.DOWN).build()))
                            .getId(),
                    health);
        }
        await(calls.register(
                request.setState(original.description().isEnabled() ? InstanceState.UP : InstanceState.DOWN)
                        .build()));
    }

    private void report(InstanceId id, InstanceHealth health) throws IOException {
        await(calls.reportHealth(ReportHealthRequest.newBuilder()
                .setId(id)
                .setHealth(health)
                .setOutput("the health of this instance in " + system.title)
                .build()));
    }

    private static InstanceId idOf(Registration copy) {
        return InstanceId.newBuilder()
                .setNode(copy.location())
                .setName(copy.copyId())
                .build();
    }

    @Override
    public boolean renew(Registration copy) throws IOException {
        long before = lease;
        return renewedLease() == before;
    }

    @Override
    public void remove(Registration copy) throws IOException {
        await(calls.deregister(
                DeregisterInstanceRequest.newBuilder().setId(idOf(copy)).build()));
    }

    @Override
    public void adopt(Registration persistent) throws IOException {
        await(calls.register(system.adoption(persistent)));
    }
}
