package io.althing.protocol.nacos.naming;

import com.alibaba.nacos.api.naming.pojo.Instance;
import io.althing.feature.registry.service.SharedNodes;
import io.althing.feature.registry.service.healthcheck.CheckNetworks;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.TargetNetworks;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.LeaseRules;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Changes the instances of a service on behalf of a client.
final class RegistryWrites {
    /// The caller for requests that the member makes on its own behalf.
    static final Caller MEMBER = Caller.of(User.ROOT);

    private final Member member;
    private final StateAccess<RegistryRequest> registry;
    private final CheckNetworks networks;

    RegistryWrites(ProtocolContext context) {
        this.member = context.member();
        this.registry = context.access(RegistryModule.MACHINE);
        this.networks = context.find(CheckNetworks.class).orElse(new CheckNetworks(TargetNetworks.NONE));
    }

    /// Registers a persistent instance, with a check of its port if members may connect to it.
    CompletableFuture<Void> registerPersistent(Caller caller, ServiceId service, Instance instance) {
        Check check = Instances.portCheck(service, instance);
        if (networks.allows(instance.getIp())) {
            // The check starts with the registered health, so that a probe can correct it both ways.
            instance.setHealthy(true);
            return write(
                    caller,
                    service,
                    List.of(
                            Instances.put(service, instance, 0),
                            new RegistryOperation.PutCheck(check, RegistryOperation.ANY)));
        }
        // A check from a time when the address was allowed would now always fail.
        RegistryOperation put = Instances.put(service, instance, 0);
        var withoutCheck = List.of(put, new RegistryOperation.DeleteCheck(check.id(), RegistryOperation.ANY));
        return registry.read(caller, Naming.toWrite(service), keys -> new RegistryView(keys).check(check.id()) != null)
                .thenCompose(hasCheck -> write(caller, service, hasCheck ? withoutCheck : List.of(put)));
    }

    /// Returns whether this member's local state has an instance.
    CompletableFuture<Boolean> isRegistered(Caller caller, ServiceId service, Instance instance) {
        return registry.read(
                caller,
                Naming.toWrite(service),
                Consistency.SERIALIZABLE,
                keys -> new RegistryView(keys).instance(Instances.id(service, instance)) != null);
    }

    /// Grants a lease for instances, and returns its id.
    CompletableFuture<Long> grant(Caller caller, long ttlSeconds) {
        var result = new CompletableFuture<Long>();
        Command.GrantLease grant = LeaseRules.grant(member, caller, member.randomId(), ttlSeconds);
        member.write(grant.onBehalfOf(caller), outcome -> {
            switch (outcome) {
                case Outcome.Answered<CommandResult>(CommandResult.Failed(var _, var failure)) ->
                    result.completeExceptionally(RequestErrors.of(failure));
                case Outcome.Answered<CommandResult> _ -> result.complete(grant.id());
                case Outcome.Unavailable<CommandResult> unavailable ->
                    result.completeExceptionally(RequestErrors.of(unavailable));
            }
        });
        return result;
    }

    /// Executes the operations atomically. Creates the node if it is missing, for which the caller
    /// needs no permission. An operation on an instance that does not exist, such as a removal, is
    /// skipped.
    CompletableFuture<Void> write(Caller caller, ServiceId service, List<RegistryOperation> operations) {
        if (operations.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return SharedNodes.write(registry, caller, Instances.node(service), new RegistryRequest(operations))
                .thenCompose(response -> {
                    if (!(response instanceof RegistryResponse.Refused refused)) {
                        return CompletableFuture.completedFuture(null);
                    }
                    if (refused.reason() != RegistryResponse.Reason.NO_SUCH_INSTANCE) {
                        throw error(refused);
                    }
                    List<RegistryOperation> others = new ArrayList<>(operations);
                    others.remove(refused.operation());
                    // A refusal names only the first such operation, and a batch can have a thousand.
                    return others.isEmpty()
                            ? CompletableFuture.completedFuture(null)
                            : registry.read(
                                            caller,
                                            Naming.toWrite(service),
                                            keys -> needed(new RegistryView(keys), others))
                                    .thenCompose(needed -> write(caller, service, needed));
                });
    }

    /// Leaves out the removals of instances that are gone or belong to another connection.
    private static List<RegistryOperation> needed(RegistryView view, List<RegistryOperation> operations) {
        return operations.stream()
                .filter(each -> !(each instanceof RegistryOperation.DeleteOwnInstance(var id, var lease))
                        || (view.instance(id) instanceof Registered<ServiceInstance> found
                                && found.value().lease() == lease))
                .toList();
    }

    private static RuntimeException error(RegistryResponse.Refused refused) {
        return switch (refused.reason()) {
            case INVALID ->
                new IllegalArgumentException("a name or number is not valid: \"" + refused.name()
                        + "\"; names have 1 to 512 characters, ports and weights are at most 65,535");
            case TOO_LARGE -> new IllegalArgumentException("too large: an instance can have 64 KiB of metadata");
            case FULL -> ErrorKind.FAILED_PRECONDITION.because(refused.name());
            case TOO_MANY_SPELLINGS ->
                new IllegalArgumentException(RegistryRequest.SPELLINGS_MAX + " services have the name \""
                        + refused.name() + "\" in other mixes of upper and lower case: use one of their spellings");
            case NO_SUCH_LEASE -> ErrorKind.FAILED_PRECONDITION.because("the connection was lost: connect again");
            case CHANGED ->
                ErrorKind.FAILED_PRECONDITION.because(
                        "another client has changed the instance at the same time: try again");
            case NO_SUCH_NODE, NO_SUCH_INSTANCE, NO_SUCH_CHECK, CHECK_IS_CRITICAL ->
                ErrorKind.FAILED_PRECONDITION.because(refused.reason() + " " + refused.name());
        };
    }
}
