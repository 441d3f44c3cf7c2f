package io.althing.feature.config.service;

import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigChanged;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRefusal;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import io.althing.store.module.KeyspaceView;
import io.grpc.Status;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// Sends changes of the configuration to the cluster. Files with secrets or a JSON Schema are
/// prepared with this member's state; if that turns out to be old, it waits for the newest one.
final class ConfigWrites {
    private static final int ATTEMPTS = 4;
    private static final int PREPARATIONS_MAX = 2;

    private final StateAccess<ConfigRequest> state;
    private final Secrets secrets;
    private final OperationPreparer preparer;

    /// Schemas and master keys can take long, so they stay off the threads that read for all features.
    private final Executor blocking;

    private final Semaphore preparations = new Semaphore(PREPARATIONS_MAX, true);

    ConfigWrites(StateAccess<ConfigRequest> state, Secrets secrets, Executor blocking) {
        this.blocking = blocking;
        this.state = state;
        this.secrets = secrets;
        this.preparer = new OperationPreparer(secrets);
    }

    /// Does what [ConfigAccess#write] describes.
    CompletableFuture<Long> write(Caller caller, ConfigRequest request) {
        var command = ConfigModule.MACHINE.command(caller, request);
        if (request.operations().stream().noneMatch(OperationPreparer::concerns)) {
            return send(caller, request);
        }
        // A caller that may not write must not get a data key, or a check with the schema.
        ReadPermission mayWrite = (authorizer, _) -> authorizer.check(command);
        return attempt(caller, mayWrite, request, 1);
    }

    /// Does what [ConfigAccess#check] describes.
    CompletableFuture<String> check(Caller caller, NamespaceId namespace, NamespaceFile file) {
        var mayRelease = ReadPermission.toWrite(ConfigPermission.RELEASES.key(namespace));
        return state.read(caller, mayRelease, KeyspaceView::revision)
                .thenApplyAsync(_ -> inTurn(() -> SyntaxCheck.problem(file)), blocking);
    }

    private CompletableFuture<Long> attempt(
            Caller caller, ReadPermission mayWrite, ConfigRequest request, int attempt) {
        var consistency = attempt == 1 ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE;
        return state.read(caller, mayWrite, consistency, KeyspaceView::revision)
                .thenComposeAsync(_ -> prepareInTurn(caller, request), blocking)
                .exceptionallyCompose(
                        error -> attempt < ATTEMPTS && GrpcErrors.hasReason(error, ConfigRefusal.NOT_CHECKED)
                                ? attempt(caller, mayWrite, request, attempt + 1)
                                : CompletableFuture.failedFuture(GrpcErrors.of(error)));
    }

    private CompletableFuture<Long> prepareInTurn(Caller caller, ConfigRequest request) {
        return inTurn(() -> state.readNow(keys -> prepare(new ConfigReader(keys), caller, request)));
    }

    private <T> T inTurn(Supplier<T> work) {
        preparations.acquireUninterruptibly();
        try {
            return work.get();
        } finally {
            preparations.release();
        }
    }

    /// Starts the next step: the write, or that of the data keys which it needs.
    private CompletableFuture<Long> prepare(ConfigReader reader, Caller caller, ConfigRequest request) {
        request.operations().forEach(preparer::checkMarks);
        var operations = new KnownSecrets(
                        secrets,
                        reader,
                        id -> state.mayRead(caller, ReadPermission.of(ConfigPermission.SECRETS.key(id))))
                .hide(request.operations());
        var withoutKey = OperationPreparer.withoutKey(reader, operations);
        if (withoutKey.isEmpty()) {
            return send(caller, request.withOperations(preparer.prepare(reader, operations)));
        }
        var addKeys =
                ConfigRequest.ofMember(withoutKey.stream().map(this::firstKey).toList());
        return send(ControllerContext.MEMBER, addKeys).handle((_, error) -> {
            // Another member may add one at the same time. Either way there is one then.
            if (error != null && !GrpcErrors.hasReason(error, ConfigRefusal.CHANGED)) {
                throw GrpcErrors.of(error);
            }
            throw GrpcErrors.withReason(
                    Status.ABORTED.withDescription("the configuration has changed: try again"),
                    ConfigRefusal.NOT_CHECKED.name());
        });
    }

    private ConfigOperation firstKey(NamespaceId namespace) {
        try {
            return new ConfigOperation.PutDataKey(namespace, secrets.newKey(1), 0);
        } catch (IOException e) {
            throw Secrets.unavailable(namespace, e);
        }
    }

    private CompletableFuture<Long> send(Caller caller, ConfigRequest request) {
        return state.write(caller, request, ConfigChanged.class).thenApply(ConfigChanged::revision);
    }
}
