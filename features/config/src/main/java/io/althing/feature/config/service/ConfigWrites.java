package io.althing.feature.config.service;

import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.ConfigResponse;
import io.althing.feature.config.state.ConfigResponse.Reason;
import io.althing.feature.config.state.model.ChangeNote;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.Command;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/// Sends changes of the configuration to the cluster. Files with secrets or a JSON Schema are
/// prepared with this member's state; if that turns out to be old, it waits for the newest one.
final class ConfigWrites {
    private static final int ATTEMPTS = 4;

    private final Member member;
    private final InstantSource clock;
    private final Readers readers;
    private final Secrets secrets;
    private final OperationPreparer preparer;

    /// Reads this member's state on a thread that may wait for a disk.
    interface Readers {
        <T> CompletableFuture<T> read(Function<ConfigReader, T> read);
    }

    ConfigWrites(Member member, InstantSource clock, Readers readers, Secrets secrets) {
        this.member = member;
        this.clock = clock;
        this.readers = readers;
        this.secrets = secrets;
        this.preparer = new OperationPreparer(secrets);
    }

    /// As [ConfigAccess#write].
    CompletableFuture<Long> write(Caller caller, String reason, long number, ConfigOperation... operations) {
        var request = ConfigRequest.of(caller, clock.millis(), reason, number, operations);
        if (request.operations().stream().noneMatch(OperationPreparer::concerns)) {
            return send(request.onBehalfOf(caller));
        }
        var result = new CompletableFuture<Long>();
        attempt(caller, request, ATTEMPTS).whenComplete((revision, error) -> {
            if (error == null) {
                result.complete(revision);
            } else {
                result.completeExceptionally(cause(error));
            }
        });
        return result;
    }

    private static Throwable cause(Throwable error) {
        var cause = error.getCause();
        return error instanceof CompletionException && cause != null ? cause : error;
    }

    private CompletableFuture<Long> attempt(Caller caller, ConfigRequest request, int attemptsLeft) {
        return readers.read(reader -> prepare(reader, caller, request))
                .thenCompose(next -> next)
                .exceptionallyCompose(error -> {
                    boolean isOld = cause(error) instanceof StatusRuntimeException refusal
                            && ConfigRefusals.reason(refusal).equals(Reason.NOT_CHECKED.name());
                    return isOld && attemptsLeft > 1
                            ? awaitNewest().thenCompose(_ -> attempt(caller, request, attemptsLeft - 1))
                            : CompletableFuture.failedFuture(cause(error));
                });
    }

    /// Starts the next step: the write, or that of a key which it needs.
    private CompletableFuture<Long> prepare(ConfigReader reader, Caller caller, ConfigRequest request) {
        var authorizer = member.store().authorizer();
        GrpcErrors.throwIfFailed(authorizer.check(request.onBehalfOf(caller)));
        request.operations().forEach(preparer::checkMarks);
        var operations = new KnownSecrets(secrets, reader, id -> ConfigAccess.mayReadSecrets(authorizer, caller, id))
                .hide(request.operations());
        var withoutKey = OperationPreparer.withoutKey(reader, operations);
        if (!withoutKey.isEmpty()) {
            // Another member may add one at the same time. Either way there is one then.
            return addKeys(withoutKey).handle((_, error) -> {
                if (error != null && !isChanged(error)) {
                    throw new CompletionException(cause(error));
                }
                throw ConfigRefusals.notChecked();
            });
        }
        return send(request.withOperations(preparer.prepare(reader, operations)).onBehalfOf(caller));
    }

    private static boolean isChanged(Throwable error) {
        return cause(error) instanceof StatusRuntimeException refusal
                && ConfigRefusals.reason(refusal).equals(Reason.CHANGED.name());
    }

    private CompletableFuture<Long> addKeys(List<NamespaceId> namespaces) {
        var keys = new ArrayList<ConfigOperation>();
        for (NamespaceId namespace : namespaces) {
            try {
                keys.add(new ConfigOperation.PutDataKey(namespace, secrets.newKey(1), 0));
            } catch (IOException e) {
                throw ConfigRefusals.noMasterKey(namespace, e);
            }
        }
        return writeAsMember(keys);
    }

    private CompletableFuture<Void> awaitNewest() {
        var result = new CompletableFuture<Void>();
        member.awaitLinearizable(outcome -> {
            if (outcome instanceof Outcome.Unavailable<?> unavailable) {
                result.completeExceptionally(GrpcErrors.of(unavailable.reason()));
            } else {
                result.complete(null);
            }
        });
        return result;
    }

    /// Sends what no user has requested.
    CompletableFuture<Long> writeAsMember(List<ConfigOperation> operations) {
        var request = new ConfigRequest(new ChangeNote("", clock.millis(), ""), operations);
        return send(request.command().onBehalfOf(Caller.of(User.ROOT)));
    }

    private CompletableFuture<Long> send(Command command) {
        return ModuleRequests.send(member, command, response -> switch (response) {
            case ConfigResponse.Done(var revision) -> revision;
            case ConfigResponse.Refused refused -> throw ConfigRefusals.of(refused);
            default -> throw ModuleRequests.unexpected(response);
        });
    }
}
