package io.althing.feature.messaging.service.nativeapi;

import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.CommitResponse;
import io.althing.api.v1.KeyChange;
import io.althing.api.v1.LockRelease;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationReason;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.tasks.state.TaskModule;
import io.althing.feature.tasks.state.TaskOperation;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.state.Refusal;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyCondition.Relation;
import io.althing.store.command.KeyCondition.Target;
import io.althing.store.command.KeyOperation;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Implements `Messaging.Commit`, which publishes messages, changes keys and releases a lock
/// atomically, in one log entry.
public final class CommitCall {
    private CommitCall() {}

    /// Converts a commit request into the commands of a batch.
    public static List<Command> commands(Member member, MessagingAccess access, Caller caller, CommitRequest request) {
        var commands = new ArrayList<Command>();
        if (request.getKeysCount() > 0) {
            commands.add(keys(request.getKeysList()));
        }
        if (request.hasLock()) {
            commands.add(release(request.getLock()));
        }
        if (request.getMessagesCount() > 0) {
            var messages = request.getMessagesList().stream()
                    .map(each -> MessagingMessages.publish(caller, each, member.clockStatus()))
                    .toArray(MessagingOperation[]::new);
            var publish = MessagingRequest.of(messages);
            commands.add(MessagingModule.MACHINE.command(publish));
            access.admit(publish);
        }
        return commands;
    }

    /// Proposes a request.
    ///
    /// @param commands the result of [#commands]
    static CompletableFuture<CommitResponse> send(
            Member member, Caller caller, CommitRequest request, List<Command> commands) {
        if (commands.isEmpty()) {
            throw new IllegalArgumentException("the request has no messages, no keys and no lock: add some");
        }
        if (request.hasIncarnation()) {
            var fence = request.getIncarnation();
            commands.addFirst(TaskModule.MACHINE.command(
                    new TaskOperation.CheckIncarnation(fence.getActor(), fence.getIncarnation())));
        }
        var response = new CompletableFuture<CommitResponse>();
        member.write(new Command.Batch(commands).onBehalfOf(caller), outcome -> {
            try {
                response.complete(response(outcome));
            } catch (RequestException e) {
                response.completeExceptionally(e);
            }
        });
        return response;
    }

    private static Command keys(List<KeyChange> changes) {
        var conditions = new ArrayList<KeyCondition>();
        var operations = new ArrayList<KeyOperation>();
        for (KeyChange change : changes) {
            Bytes key = ByteStrings.toBytes(change.getKey());
            if (key.isEmpty()) {
                throw new IllegalArgumentException("a key must have at least one byte");
            }
            if (change.getExpectedRevision() != 0) {
                long revision = Math.max(0, change.getExpectedRevision());
                conditions.add(
                        new KeyCondition(KeyRange.single(key), Target.MOD, Relation.EQUAL, revision, Bytes.EMPTY));
            }
            operations.add(
                    change.getDelete()
                            ? new Command.DeleteRange(KeyRange.single(key), false)
                            : new Command.Put(key, ByteStrings.toBytes(change.getValue()), 0, false, false, false));
        }
        return new Command.Transaction(conditions, operations, List.of());
    }

    private static Command release(LockRelease lock) {
        var resource = new ResourceRequest(ResourceType.LOCK, Bytes.utf8(lock.getLock()), ResourceRequest.ALL);
        return CoordinationModule.MACHINE.command(new CoordinationRequest.Release(
                new OwnerId(lock.getClaimant().getSession(), lock.getClaimant().getOwner()),
                lock.getRequest(),
                List.of(resource),
                false));
    }

    private static CommitResponse response(Outcome<CommandResult> outcome) {
        return switch (outcome) {
            case Outcome.Answered<CommandResult>(CommandResult.Batch batch) -> {
                if (batch.isRefusal()) {
                    throw refusal(batch.commandResults().getFirst());
                }
                yield CommitResponse.newBuilder().setRevision(batch.revision()).build();
            }
            case Outcome.Answered<CommandResult>(CommandResult.Failed(var _, var failure)) ->
                throw RequestErrors.of(failure);
            case Outcome.Answered<CommandResult>(var other) ->
                throw new RequestException(ErrorKind.INTERNAL, "not the result of a batch: " + other);
            case Outcome.Unavailable<CommandResult> unavailable -> throw RequestErrors.of(unavailable);
        };
    }

    /// Converts the result of the command that caused a batch to be refused into the error for the
    /// client.
    public static RequestException refusal(CommandResult refused) {
        return switch (refused) {
            case CommandResult.Failed(var _, var failure) -> RequestErrors.of(failure);
            case CommandResult.ModuleResult(var _, Refusal(CoordinationReason reason, var message)) ->
                RequestErrors.withReason(ErrorKind.FAILED_PRECONDITION, message, reason.name());
            case CommandResult.ModuleResult(var _, Refusal refusal) -> RequestErrors.of(refusal);
            case CommandResult.ModuleResult(var _, var response) -> ModuleRequests.unexpected(response);
            default ->
                RequestErrors.withReason(
                        ErrorKind.FAILED_PRECONDITION,
                        "a key has another revision than expected: read it, and try again",
                        "KEY_CHANGED");
        };
    }
}
