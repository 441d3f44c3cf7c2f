package io.althing.feature.messaging.service.nativeapi;

import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.CommitResponse;
import io.althing.api.v1.PublishRequest;
import io.althing.feature.coordination.state.CoordinationReason;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.MessagingResponse.Published;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.Outcomes;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.state.Refusal;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// Implements `Messaging.Commit`, which applies all parts of a request in one log entry.
public final class CommitCall {
    private CommitCall() {}

    static CompletableFuture<CommitResponse> serve(ProtocolContext context, Caller caller, CommitRequest request) {
        var converter = CommitCommands.of(context);
        Supplier<CompletableFuture<CommitResponse>> send =
                () -> send(converter, caller, request, command -> write(context, command));
        return converter.featureLevel() >= FeatureLevel.SECOND
                ? send.get()
                : requireNewNumbers(context, caller, request).thenCompose(_ -> send.get());
    }

    /// At feature level 1, the state machine drops a message whose number was used, and applies the
    /// rest of its commit. So this member refuses such a commit if it knows the number.
    private static CompletableFuture<Boolean> requireNewNumbers(
            ProtocolContext context, Caller caller, CommitRequest request) {
        return context.cacheFirstReads().read(caller, () -> {
            for (PublishRequest each : request.getMessagesList()) {
                String producer = RequestIdentities.producer(caller, each.getProducer());
                if (!producer.isEmpty()
                        && MessagingAccess.of(context)
                                .readNow(reader -> reader.isInWindow(producer, each.getSequence()))) {
                    throw MessagingRefusal.numberUsed("an earlier request had the number " + each.getSequence());
                }
            }
            return true;
        });
    }

    private static CompletableFuture<CommandResult> write(ProtocolContext context, Command command) {
        return Outcomes.of(done -> context.member().write(command, done));
    }

    /// Proposes a request, and converts its result.
    ///
    /// @param write replicates a command
    public static CompletableFuture<CommitResponse> send(
            CommitCommands converter,
            Caller caller,
            CommitRequest request,
            Function<Command, CompletableFuture<CommandResult>> write) {
        int effects = request.getMessagesCount()
                + request.getKeysCount()
                + request.getAcknowledgeCount()
                + request.getSagasCount();
        if (effects + request.getCompareCount() + request.getHeldCount() == 0 && !request.hasLock()) {
            throw new IllegalArgumentException("the request has no messages, no keys and no lock: add some");
        }
        return converter
                .convert(caller, request, 0)
                .thenCompose(commands -> write.apply(new Command.Batch(commands).onBehalfOf(caller)))
                .thenApply(result -> CommitResponse.newBuilder()
                        .setRevision(revision(result))
                        .setFeatureLevel(converter.featureLevel())
                        .build());
    }

    private static long revision(CommandResult result) {
        if (!(result instanceof CommandResult.Batch batch)) {
            throw refusal(result);
        }
        if (!batch.isRefusal()) {
            requireWhole(batch);
            return batch.revision();
        }
        CommandResult refused = batch.commandResults().getFirst();
        if (refused instanceof CommandResult.ModuleResult(var _, MessagingResponse first) && first.revision() != 0) {
            return first.revision();
        }
        throw refusal(refused);
    }

    /// Throws if an applied batch has dropped messages. Only feature level 1 does that, because its
    /// members must compute the same state as version 1.0.
    public static void requireWhole(CommandResult.Batch batch) {
        for (CommandResult each : batch.commandResults()) {
            if (each instanceof CommandResult.ModuleResult(var _, MessagingResponse response)
                    && response.results().stream()
                            .anyMatch(result -> result instanceof Published published && published.isRepeated())) {
                throw ErrorKind.INTERNAL.because(
                        "the commit was applied without the messages whose `producer` and `sequence` were used"
                                + " before: send them with new numbers if they are new. From feature level 2 on,"
                                + " such a commit changes nothing");
            }
        }
    }

    /// Converts the result of the command that caused a batch to be refused into the error for the
    /// client.
    public static RequestException refusal(CommandResult refused) {
        return switch (refused) {
            case CommandResult.Failed(var _, var failure) -> RequestErrors.of(failure);
            case CommandResult.ModuleResult(var _, Refusal(CoordinationReason reason, var message)) ->
                RequestErrors.withReason(ErrorKind.FAILED_PRECONDITION, message, reason.name());
            case CommandResult.ModuleResult(var _, Refusal refusal) -> RequestErrors.of(refusal);
            case CommandResult.ModuleResult(var _, MessagingResponse _) ->
                RequestErrors.of(MessagingRefusal.numberUsed(
                        "an earlier request, which may or may not have had the same content, has used this number"));
            case CommandResult.ModuleResult(var _, var response) -> ModuleRequests.unexpected(response);
            default ->
                RequestErrors.withReason(
                        ErrorKind.FAILED_PRECONDITION,
                        "a key has another revision than expected: read it, and try again",
                        "KEY_CHANGED");
        };
    }
}
