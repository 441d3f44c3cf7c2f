package io.althing.feature.config.service;

import com.google.protobuf.Message;
import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigChanged;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRefusal;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.ConfigRequest.Fingerprint;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.ProtocolContext;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.encoding.Fingerprints;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.ReadQueue;
import io.althing.platform.read.StateAccess;
import io.althing.platform.scope.ScopeMemory;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Prepares changes of the configuration and sends them to the cluster. Secrets are encrypted, and
/// files are validated against their JSON Schema, using this member's own state. If that state
/// turns out to be outdated, the member waits for the latest state and prepares the change again.
final class ConfigWrites {
    private static final int ATTEMPTS = 4;
    private static final int THREADS = 2;

    @Limit(
            of = "changes and files that wait for their check at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later")
    private static final int WAITING_MAX = 20_000;

    /// The work queue for checking and encrypting files. Schemas and master keys can be slow, so
    /// this work stays off the threads that serve the reads of all features. All protocols share
    /// this queue, because each check can take much memory.
    private record Checks(ReadQueue queue) {
        Checks(ProtocolContext context) {
            this(context.newRequestQueue("config-checks", THREADS, WAITING_MAX));
        }
    }

    private final StateAccess<ConfigRequest> state;
    private final Secrets secrets;
    private final OperationPreparer preparer;
    private final ReadQueue checks;
    private final ProtocolContext context;

    ConfigWrites(StateAccess<ConfigRequest> state, Secrets secrets, ProtocolContext context) {
        this.checks = context.shared(Checks.class, Checks::new).queue();
        this.state = state;
        this.context = context;
        this.secrets = secrets;
        this.preparer = new OperationPreparer(secrets);
    }

    /// Returns the plain fingerprint of a user's request; null if the cluster cannot store it yet.
    @Nullable
    Fingerprint fingerprint(String user, Message sent) {
        return context.member().store().membership().featureLevel() < FeatureLevel.SECOND
                ? null
                : new Fingerprint(
                        Long.toHexString(Fingerprints.of(Bytes.utf8(Fingerprints.ofRequest(sent) + " " + user))), null);
    }

    /// Implements [ConfigAccess#write].
    CompletableFuture<Long> write(Caller caller, ConfigRequest request) {
        var command = ConfigModule.MACHINE.command(caller, request);
        if (request.operations().stream().noneMatch(OperationPreparer::concerns)) {
            return send(caller, request, request.fingerprint());
        }
        // Check the permission first: an unauthorized caller must not cause a new data key or a schema check.
        ReadPermission mayWrite = (authorizer, _) -> authorizer.check(command);
        var files = request.operations().stream().map(OperationPreparer::file).filter(Objects::nonNull);
        return attempt(caller, mayWrite, request, bytesOf(files), 1);
    }

    /// Implements [ConfigAccess#check].
    CompletableFuture<ConfigAccess.Problems> check(Caller caller, NamespaceId namespace, NamespaceFile file) {
        var mayEdit = ConfigRights.toWrite(ConfigPermission.DRAFT, namespace)
                .or(ConfigRights.toWrite(ConfigPermission.RELEASES, namespace));
        long bytes = bytesOf(Stream.of(file));
        return state.read(
                        caller,
                        mayEdit,
                        keys -> new ConfigReader(keys).settings(namespace).schema())
                .thenCompose(schema -> checks.submit(
                        caller,
                        "check of " + namespace.path(),
                        bytes + 2L * schema.length(),
                        () -> problems(file, schema)));
    }

    private static ConfigAccess.Problems problems(NamespaceFile file, String schema) {
        String syntax = SyntaxCheck.problem(file);
        // A release compares the encrypted text with the schema, and that text does not exist yet.
        if (!syntax.isEmpty() || schema.isEmpty() || Secrets.hasClear(file.text())) {
            return new ConfigAccess.Problems(syntax, "");
        }
        try {
            SchemaCheck.check(schema, file);
            return new ConfigAccess.Problems("", "");
        } catch (IllegalArgumentException e) {
            return new ConfigAccess.Problems("", "it " + e.getMessage());
        }
    }

    /// Estimates the memory that a queued request takes, including its encoded copy. The size of
    /// the whole request is known only for gRPC calls; otherwise only the files are counted.
    private static long bytesOf(Stream<NamespaceFile> files) {
        long characters = files.mapToLong(file -> file.text().length()).sum();
        return 2 * Math.max(characters, ScopeMemory.current().requestBytes());
    }

    private CompletableFuture<Long> attempt(
            Caller caller, ReadPermission mayWrite, ConfigRequest request, long bytes, int attempt) {
        var consistency = attempt == 1 ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE;
        return state.read(caller, mayWrite, consistency, KeyspaceView::revision)
                .thenCompose(_ -> prepareInTurn(caller, request, bytes))
                .exceptionallyCompose(
                        error -> attempt < ATTEMPTS && RequestErrors.hasReason(error, ConfigRefusal.NOT_CHECKED)
                                ? attempt(caller, mayWrite, request, bytes, attempt + 1)
                                : CompletableFuture.failedFuture(RequestErrors.of(error)));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is returned through thenCompose.
    private CompletableFuture<Long> prepareInTurn(Caller caller, ConfigRequest request, long bytes) {
        return checks.submit(
                        caller, bytes, () -> state.readNow(keys -> prepare(new ConfigReader(keys), caller, request)))
                .thenCompose(next -> next);
    }

    /// Prepares the request and sends it. If a namespace needs a data key that it does not have
    /// yet, this method stores the key instead, and fails with `NOT_CHECKED` so that the request is
    /// retried.
    private CompletableFuture<Long> prepare(ConfigReader reader, Caller caller, ConfigRequest request) {
        request.operations().forEach(preparer::checkMarks);
        var operations = new KnownSecrets(
                        secrets, reader, id -> state.mayRead(caller, ConfigRights.toRead(ConfigPermission.SECRETS, id)))
                .hide(request.operations());
        var withoutKey = OperationPreparer.withoutKey(reader, operations);
        if (withoutKey.isEmpty()) {
            var prepared = preparer.prepare(reader, operations);
            Fingerprint plain = request.fingerprint();
            return send(
                    caller,
                    request.with(prepared, plain == null ? null : preparer.protect(reader, prepared, plain)),
                    plain);
        }
        var addKeys = ConfigRequest.ofMember(withoutKey.stream()
                .map(id -> firstKey(id, reader.firstDataKeyNumber()))
                .toList());
        return send(ControllerContext.MEMBER, addKeys, null).handle((_, error) -> {
            // `CHANGED` means that another member added a key at the same time. Either way, a key exists now.
            if (error != null && !RequestErrors.hasReason(error, ConfigRefusal.CHANGED)) {
                throw RequestErrors.of(error);
            }
            throw RequestErrors.withReason(
                    ErrorKind.ABORTED, "the configuration has changed: try again", ConfigRefusal.NOT_CHECKED.name());
        });
    }

    private ConfigOperation firstKey(NamespaceId namespace, long number) {
        try {
            return new ConfigOperation.PutDataKey(namespace, secrets.newKey(number), 0);
        } catch (IOException e) {
            throw Secrets.unavailable(namespace, e);
        }
    }

    /// @param plain the fingerprint of the request before its encryption
    private CompletableFuture<Long> send(Caller caller, ConfigRequest request, @Nullable Fingerprint plain) {
        return state.write(caller, request, ModuleResponse.class)
                .thenCompose(response -> response instanceof ConfigRequest.NumberKnown known
                        ? checks.submit(caller, 0, () -> firstRevision(known, Objects.requireNonNull(plain)))
                        : CompletableFuture.completedFuture(((ConfigChanged) response).revision()));
    }

    /// Returns the revision of a request's first attempt, or refuses a request with other content.
    private long firstRevision(ConfigRequest.NumberKnown known, Fingerprint plain) {
        String first = state.readNow(keys -> preparer.plainText(new ConfigReader(keys), known.first()));
        if (!first.equals(plain.text())) {
            throw RequestErrors.of(
                    ConfigRefusal.NUMBER_USED.because("an earlier request with this number had other content,"
                            + " so nothing was changed: choose a new random number for each change"));
        }
        return known.revision();
    }
}
