package io.althing.client.discovery;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.AdjustInstanceRequest;
import io.althing.api.v1.DatacentersGrpc;
import io.althing.api.v1.DeregisterInstanceRequest;
import io.althing.api.v1.DrainInstanceRequest;
import io.althing.api.v1.InstanceHealth;
import io.althing.api.v1.InstanceId;
import io.althing.api.v1.ListDatacentersRequest;
import io.althing.api.v1.ListDatacentersResponse;
import io.althing.api.v1.ListInstancesRequest;
import io.althing.api.v1.ListNodesRequest;
import io.althing.api.v1.ListServicesRequest;
import io.althing.api.v1.ListedNode;
import io.althing.api.v1.ListedService;
import io.althing.api.v1.ServicesGrpc;
import io.althing.api.v1.SetInstanceStateRequest;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/// Lets operators list services and change any instance. Applications use [Services] to register
/// themselves and to find others.
public final class ServiceAdmin {
    private static final Mapping<InstanceHealth, ServiceInstance.Health> HEALTH =
            Mapping.of(InstanceHealth.class, ServiceInstance.Health.class, ServiceInstance::health);
    private static final Mapping<ListedService, ServiceSummary> SERVICE =
            Mapping.of(ListedService.class, ServiceSummary.class);
    private static final Mapping<ListedNode, RegisteredNode> NODE =
            Mapping.of(ListedNode.class, RegisteredNode.class).using(HEALTH);
    private static final Mapping<io.althing.api.v1.FailingCheck, FailingCheck> CHECK =
            Mapping.of(io.althing.api.v1.FailingCheck.class, FailingCheck.class).using(HEALTH);
    private static final Mapping<ListDatacentersResponse, Datacenters> DATACENTERS =
            Mapping.of(ListDatacentersResponse.class, Datacenters.class);

    private final Rpc rpc;

    public ServiceAdmin(Rpc rpc) {
        this.rpc = rpc;
    }

    /// A service with the number of its instances.
    ///
    /// @param tags the tags of all its instances
    /// @param available the number of instances that are available for calls
    public record ServiceSummary(String name, List<String> tags, int instances, int available) {
        public ServiceSummary {
            tags = List.copyOf(tags);
        }
    }

    /// The instances of a service, with their failing health checks.
    ///
    /// @param overdue the instances whose heartbeats have stopped, but which the cluster keeps for
    ///     a while because too many expired at once. Clients still call them.
    /// @param age for another data centre, the age of this cluster's copy of its data; otherwise
    ///     zero
    public record ServiceReport(
            List<ServiceInstance> instances, List<ServiceInstance> overdue, List<FailingCheck> failing, Duration age) {
        public ServiceReport {
            instances = List.copyOf(instances);
            overdue = List.copyOf(overdue);
            failing = List.copyOf(failing);
        }

        /// Returns the failing checks of an instance and of its node.
        public List<FailingCheck> failing(ServiceInstance instance) {
            return failing.stream()
                    .filter(each -> each.node().equals(instance.node())
                            && (each.instance().isEmpty() || each.instance().equals(instance.id())))
                    .toList();
        }
    }

    /// A health check that does not pass.
    ///
    /// @param instance the id of the checked instance; empty for a check of the node
    /// @param output what the check reported
    /// @param notes the advice that the check's author wrote for this failure; empty if there is
    ///     none
    public record FailingCheck(
            String node, String instance, String title, ServiceInstance.Health health, String output, String notes) {}

    /// A machine, container or external host that runs instances.
    ///
    /// @param instances the number of instances on the node, of all services
    /// @param health the worst result of the node's own checks, excluding those of its instances
    /// @param failing the node's own checks that do not pass
    public record RegisteredNode(
            String name,
            String address,
            Map<String, String> labels,
            int instances,
            ServiceInstance.Health health,
            List<FailingCheck> failing) {
        public RegisteredNode {
            labels = Map.copyOf(labels);
            failing = List.copyOf(failing);
        }
    }

    /// The result of draining an instance.
    ///
    /// @param isConfirmed whether all subscribers have confirmed the drain, so that the instance
    ///     can stop
    /// @param missingMembers the ids of the members whose subscribers may not know of the drain
    public record Drained(boolean isConfirmed, List<Long> missingMembers) {
        public Drained {
            missingMembers = List.copyOf(missingMembers);
        }
    }

    /// Returns the services that have this name prefix and that the caller may read.
    public Answer<List<ServiceSummary>> services(String prefix) {
        return services(prefix, "");
    }

    /// Returns the services of a data centre. Those of another data centre come from this cluster's
    /// copy.
    ///
    /// @param datacenter the data centre's name; empty for the local one
    public Answer<List<ServiceSummary>> services(String prefix, String datacenter) {
        var request = ListServicesRequest.newBuilder().setPrefix(prefix).setDatacenter(datacenter);
        return rpc.read(
                ServicesGrpc.getListMethod(), request.build(), answer -> SERVICE.applyAll(answer.getServicesList()));
    }

    /// Returns the instances of a service, whatever their state. The list is empty if there is no
    /// such service.
    public Answer<ServiceReport> report(String service) {
        return report(service, "");
    }

    /// Returns the instances of a service in a data centre. Those of another data centre come from
    /// this cluster's copy.
    ///
    /// @param datacenter the data centre's name; empty for the local one
    public Answer<ServiceReport> report(String service, String datacenter) {
        var request = ListInstancesRequest.newBuilder().setService(service).setDatacenter(datacenter);
        return rpc.read(
                ServicesGrpc.getListInstancesMethod(),
                request.build(),
                answer -> new ServiceReport(
                        answer.getInstancesList().stream()
                                .map(each -> ServiceInstance.of(each, datacenter))
                                .toList(),
                        answer.getInstancesList().stream()
                                .filter(each -> each.getOverdue())
                                .map(each -> ServiceInstance.of(each, datacenter))
                                .toList(),
                        CHECK.applyAll(answer.getFailingList()),
                        Duration.ofMillis(answer.getStaleMillis())));
    }

    /// Another data centre whose services this cluster copies.
    ///
    /// @param hasCopy false if the data centre has never responded
    /// @param age the time since the copy was last known to be up to date
    /// @param roundTrip how long a request to the data centre takes
    /// @param problem why the copy cannot be updated now; otherwise empty
    public record Datacenter(
            String name,
            boolean hasCopy,
            Duration age,
            Duration roundTrip,
            int services,
            int instances,
            String problem) {}

    /// The name of this cluster's data centre, and the other data centres with the nearest first.
    public record Datacenters(String local, List<Datacenter> others) {
        public Datacenters {
            others = List.copyOf(others);
        }
    }

    /// Returns the data centres whose services can be found through this cluster.
    public Answer<Datacenters> datacenters() {
        return rpc.read(DatacentersGrpc.getListMethod(), ListDatacentersRequest.getDefaultInstance(), DATACENTERS);
    }

    /// Returns the registered nodes that the caller may read.
    ///
    /// @param label the name of a label that the nodes must have, with any value; empty for all
    ///     nodes
    public Answer<List<RegisteredNode>> nodes(String label) {
        return rpc.read(
                ServicesGrpc.getListNodesMethod(),
                ListNodesRequest.newBuilder().setLabel(label).build(),
                answer -> NODE.applyAll(answer.getNodesList()));
    }

    /// Registers an instance that stays until it is removed, without heartbeats. Returns the name
    /// of its node.
    public Answer<String> register(InstanceOptions instance) {
        return rpc.idempotent(
                ServicesGrpc.getRegisterMethod(),
                instance.toWire(instance.state(), 0),
                answer -> answer.getId().getNode());
    }

    /// Removes an instance at once. If its program is still connected, it registers the instance
    /// again once its lease ends.
    public Answer<Boolean> deregister(ServiceInstance instance) {
        var request = DeregisterInstanceRequest.newBuilder().setId(id(instance));
        return rpc.idempotent(ServicesGrpc.getDeregisterMethod(), request.build(), answer -> true);
    }

    /// Sets the state of an instance. The states DRAINING and DOWN persist even if the application
    /// registers the instance again. They last until another state is set here, until the instance
    /// is deregistered, or until an hour after it has expired.
    public Answer<Boolean> setState(ServiceInstance instance, ServiceInstance.State state) {
        SetInstanceStateRequest request = SetInstanceStateRequest.newBuilder()
                .setId(id(instance))
                .setState(ServiceInstance.toWire(state))
                .build();
        return rpc.idempotent(ServicesGrpc.getSetStateMethod(), request, answer -> true);
    }

    /// Changes the weight and the labels of an instance. The change persists even if the
    /// application registers the instance again. It lasts until [#reset], until a minute after a
    /// deregistration, or until an hour after the instance has expired.
    ///
    /// @param weight the new weight, from 0 to 65,535; empty to keep the weight
    /// @param labels the labels to add or replace
    /// @param removedLabels the names of the labels to remove
    public Answer<Boolean> adjust(
            ServiceInstance instance, OptionalInt weight, Map<String, String> labels, List<String> removedLabels) {
        AdjustInstanceRequest.Builder request = AdjustInstanceRequest.newBuilder()
                .setId(id(instance))
                .putAllLabels(labels)
                .addAllRemovedLabels(removedLabels);
        weight.ifPresent(request::setWeight);
        return rpc.idempotent(ServicesGrpc.getAdjustMethod(), request.build(), answer -> true);
    }

    /// Undoes all changes by [#adjust], so that the application's own weight and labels apply
    /// again.
    public Answer<Boolean> reset(ServiceInstance instance) {
        AdjustInstanceRequest request = AdjustInstanceRequest.newBuilder()
                .setId(id(instance))
                .setReset(true)
                .build();
        return rpc.idempotent(ServicesGrpc.getAdjustMethod(), request, answer -> true);
    }

    /// Sets an instance's state to DRAINING, and completes when all subscribers have confirmed the
    /// change. The state persists as described for [#setState].
    ///
    /// @param atMost how long to wait for the confirmations. If a member is down, the drain takes
    ///     this long.
    public Answer<Drained> drain(ServiceInstance instance, Duration atMost) {
        DrainInstanceRequest request = DrainInstanceRequest.newBuilder()
                .setId(id(instance))
                .setWaitMillis(atMost.toMillis())
                .build();
        return rpc.waiting(atMost.plus(rpc.timeout()))
                .idempotent(
                        ServicesGrpc.getDrainMethod(),
                        request,
                        answer -> new Drained(answer.getConfirmed(), answer.getMissingMembersList()));
    }

    private static InstanceId id(ServiceInstance instance) {
        return InstanceId.newBuilder()
                .setNode(instance.node())
                .setName(instance.id())
                .build();
    }
}
