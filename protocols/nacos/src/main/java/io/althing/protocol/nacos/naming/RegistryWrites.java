package io.althing.protocol.nacos.naming;

import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.model.Node;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.CommandResult;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Changes the instances of a service on behalf of a client.
final class RegistryWrites {
    /// Requests of the member itself.
    static final Caller MEMBER = Caller.of(User.ROOT);

    /// The node that the instances share has no address of its own.
    private static final String NO_ADDRESS = "0.0.0.0";

    private final Member member;

    RegistryWrites(Member member) {
        this.member = member;
    }

    /// Executes all operations or none. Creates the node if it is missing, for which the caller
    /// needs no permission. Leaves out the removal of instances that do not exist.
    CompletableFuture<Void> write(Caller caller, String node, List<RegistryOperation> operations) {
        var result = new CompletableFuture<Void>();
        submit(caller, node, operations, result);
        return result;
    }

    private void submit(
            Caller caller, String node, List<RegistryOperation> operations, CompletableFuture<Void> result) {
        if (operations.isEmpty()) {
            result.complete(null);
            return;
        }
        member.write(new RegistryRequest(operations).command().onBehalfOf(caller), outcome -> {
            switch (outcome) {
                case Outcome.Answered<CommandResult>(CommandResult.ModuleResult(var _, var response)) -> {
                    switch (response) {
                        case RegistryResponse.Done _ -> result.complete(null);
                        case RegistryResponse.Refused refused -> refused(refused, caller, node, operations, result);
                        // The store refused it, such as for a module that a member lacks.
                        case Object other -> result.completeExceptionally(refusal(other.toString()));
                    }
                }
                case Outcome.Answered<CommandResult>(CommandResult.Failed(var _, var failure)) ->
                    result.completeExceptionally(GrpcErrors.of(failure));
                case Outcome.Answered<CommandResult>(var other) ->
                    result.completeExceptionally(new IllegalStateException("not a result of a module: " + other));
                case Outcome.Unavailable<CommandResult> unavailable ->
                    result.completeExceptionally(GrpcErrors.of(unavailable));
            }
        });
    }

    private void refused(
            RegistryResponse.Refused refused,
            Caller caller,
            String node,
            List<RegistryOperation> operations,
            CompletableFuture<Void> result) {
        switch (refused.reason()) {
            case NO_SUCH_NODE -> {
                var shared = new Node(node, "", NO_ADDRESS, Collections.emptySortedMap(), Collections.emptySortedMap());
                write(MEMBER, node, List.of(new RegistryOperation.PutNode(shared, RegistryOperation.ANY)))
                        .whenComplete((_, error) -> {
                            if (error == null) {
                                submit(caller, node, operations, result);
                            } else {
                                result.completeExceptionally(error);
                            }
                        });
            }
            case NO_SUCH_INSTANCE -> {
                List<RegistryOperation> others = new ArrayList<>(operations);
                others.remove(refused.operation());
                submit(caller, node, others, result);
            }
            case INVALID ->
                result.completeExceptionally(new IllegalArgumentException("a name or number is not valid: \""
                        + refused.name() + "\"; names have 1 to 512 characters, ports and weights are at most 65,535"));
            case TOO_LARGE ->
                result.completeExceptionally(new IllegalArgumentException("too large: an instance can have 64 KiB of"
                        + " metadata, and a batch " + RegistryRequest.OPERATIONS_MAX + " instances"));
            case TOO_MANY_SPELLINGS ->
                result.completeExceptionally(
                        new IllegalArgumentException(RegistryRequest.SPELLINGS_MAX + " services have the name \""
                                + refused.name() + "\" in other cases: use one of their spellings"));
            case NO_SUCH_LEASE -> result.completeExceptionally(refusal("the connection was lost: connect again"));
            case NO_SUCH_CHECK, CHANGED, CHECK_IS_CRITICAL ->
                result.completeExceptionally(refusal(refused.reason() + " " + refused.name()));
        }
    }

    private static StatusRuntimeException refusal(String text) {
        return Status.FAILED_PRECONDITION.withDescription(text).asRuntimeException();
    }
}
