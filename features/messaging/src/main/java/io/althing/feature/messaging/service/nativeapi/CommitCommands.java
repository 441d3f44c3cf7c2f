package io.althing.feature.messaging.service.nativeapi;

import com.google.protobuf.ByteString;
import io.althing.api.v1.Acknowledgement;
import io.althing.api.v1.Claimant;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.KeyChange;
import io.althing.api.v1.LockRelease;
import io.althing.feature.coordination.service.ResourceMessages;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.tasks.state.TaskModule;
import io.althing.feature.tasks.state.TaskOperation;
import io.althing.node.ClockStatus;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.RequiredField;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyCondition.Relation;
import io.althing.store.command.KeyCondition.Target;
import io.althing.store.command.KeyOperation;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Converts the parts of a commit into the commands of one batch. `Messaging.Commit` and
/// `KeyTransactions.Commit` share it. The store checks the permissions for each command, and applies
/// all of them or none.
///
/// @param featureLevel the cluster's feature level, as far as this member knows it
public record CommitCommands(ClockStatus clock, int featureLevel, SagaStarts sagas) {
    /// Returns an instance for one request at a running member.
    public static CommitCommands of(ProtocolContext context) {
        Member member = context.member();
        return new CommitCommands(
                member.clockStatus(),
                member.store().membership().featureLevel(),
                (caller, sagas) -> context.find(SagaStarts.class).orElseThrow().command(caller, sagas));
    }

    /// Returns the commands. The one that recognises a repetition is the first, so that a
    /// repetition is not refused for the conditions that its own first attempt has changed.
    ///
    /// @param outerDigest the digest of the request that contains these parts; 0 if there is none
    public CompletableFuture<List<Command>> convert(Caller caller, CommitRequest request, long outerDigest) {
        boolean isSecondLevel = featureLevel >= FeatureLevel.SECOND;
        if (!isSecondLevel && !request.getProducer().isEmpty()) {
            throw ErrorKind.FAILED_PRECONDITION.because(
                    "a commit with a number needs feature level 2: finish the upgrade of all members");
        }
        var commands = new ArrayList<Command>();
        var messaging = new MessagingRequest(
                operations(caller, request), isSecondLevel ? RequestIdentities.of(caller, request, outerDigest) : null);
        if (!messaging.operations().isEmpty() || messaging.identity() != null) {
            commands.add(MessagingModule.MACHINE.command(messaging));
            messaging.checkDelays(Math.max(clock.clusterMillis(), clock.majorityMillis()));
        }
        if (request.hasIncarnation()) {
            var fence = request.getIncarnation();
            commands.add(TaskModule.MACHINE.command(
                    new TaskOperation.CheckIncarnation(fence.getActor(), fence.getIncarnation())));
        }
        if (request.getKeysCount() + request.getCompareCount() > 0) {
            commands.add(keys(request));
        }
        if (locks(request) instanceof CoordinationRequest locks) {
            commands.add(CoordinationModule.MACHINE.command(locks));
        }
        if (request.getSagasCount() == 0) {
            return CompletableFuture.completedFuture(commands);
        }
        return sagas.command(caller, request.getSagasList()).thenApply(begin -> {
            commands.add(begin);
            return commands;
        });
    }

    private List<MessagingOperation> operations(Caller caller, CommitRequest request) {
        var operations = new ArrayList<MessagingOperation>();
        for (Acknowledgement each : request.getAcknowledgeList()) {
            RequiredField.check(each.getHandlesCount() > 0, "handles", "the handles of the processed messages");
            var handles = each.getHandlesList().stream().map(Handle::parse).toList();
            operations.add(new MessagingOperation.AcknowledgeAll(each.getTopic(), each.getGroup(), handles));
        }
        request.getMessagesList().forEach(each -> operations.add(MessagingMessages.publish(caller, each, clock)));
        return operations;
    }

    private static Command keys(CommitRequest request) {
        var conditions = new ArrayList<KeyCondition>();
        var operations = new ArrayList<KeyOperation>();
        request.getCompareList().forEach(each -> conditions.add(unchanged(key(each.getKey()), each.getRevision())));
        for (KeyChange change : request.getKeysList()) {
            Bytes key = key(change.getKey());
            if (change.getExpectedRevision() != 0) {
                conditions.add(unchanged(key, Math.max(0, change.getExpectedRevision())));
            }
            operations.add(
                    change.getDelete()
                            ? new Command.DeleteRange(KeyRange.single(key), false)
                            : new Command.Put(key, ByteStrings.toBytes(change.getValue()), 0, false, false, false));
        }
        return new Command.Transaction(conditions, operations, List.of());
    }

    private static Bytes key(ByteString key) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("a key must have at least one byte");
        }
        return ByteStrings.toBytes(key);
    }

    private static KeyCondition unchanged(Bytes key, long revision) {
        return new KeyCondition(KeyRange.single(key), Target.MOD, Relation.EQUAL, revision, Bytes.EMPTY);
    }

    private static @Nullable CoordinationRequest locks(CommitRequest request) {
        var release = request.hasLock() ? release(request.getLock()) : null;
        var held = request.getHeldList().stream()
                .map(each -> new CoordinationRequest.Held(
                        owner(each.getClaimant()), ResourceMessages.resource(each.getResource()), each.getToken()))
                .toList();
        return held.isEmpty() ? release : new CoordinationRequest.RequireHeld(held, release);
    }

    private static CoordinationRequest.Release release(LockRelease lock) {
        var resource = new ResourceRequest(ResourceType.LOCK, Bytes.utf8(lock.getLock()), ResourceRequest.ALL);
        return new CoordinationRequest.Release(owner(lock.getClaimant()), lock.getRequest(), List.of(resource), false);
    }

    private static OwnerId owner(Claimant claimant) {
        return new OwnerId(claimant.getSession(), claimant.getOwner());
    }
}
