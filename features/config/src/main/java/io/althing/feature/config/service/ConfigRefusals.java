package io.althing.feature.config.service;

import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.ConfigResponse;
import io.althing.feature.config.state.ConfigResponse.Reason;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.grpc.GrpcErrors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Errors of the configuration: a status, a text with the next step, and a reason for programs.
public final class ConfigRefusals {
    /// The file does not comply with its JSON Schema, or has a malformed secret.
    public static final String NOT_VALID = "NOT_VALID";

    /// This member cannot encrypt or decrypt secrets.
    public static final String NO_MASTER_KEY = "NO_MASTER_KEY";

    private ConfigRefusals() {}

    static StatusRuntimeException of(ConfigResponse.Refused refused) {
        String name = refused.name();
        Status status = switch (refused.reason()) {
            case NO_SUCH_RELEASE -> Status.NOT_FOUND.withDescription(name + " has no such release");
            case NO_SUCH_DRAFT -> Status.NOT_FOUND.withDescription(name + " has no draft");
            case NO_SUCH_CANARY -> Status.NOT_FOUND.withDescription("there is no canary " + name);
            case NO_SUCH_LEASE -> Status.NOT_FOUND.withDescription("the lease has ended: grant another one");
            case CHANGED ->
                Status.FAILED_PRECONDITION.withDescription(name + " was changed by another client: read it again");
            case OUTDATED_DRAFT ->
                Status.FAILED_PRECONDITION.withDescription(
                        name + " was released since the draft began: merge the release into the draft");
            case NOT_APPROVED ->
                Status.FAILED_PRECONDITION.withDescription(
                        "releases of " + name + " need a draft that enough other users have approved");
            case OWN_DRAFT ->
                Status.FAILED_PRECONDITION.withDescription(
                        "you have edited the draft of " + name + ": another user has to review it");
            case NO_USER ->
                Status.FAILED_PRECONDITION.withDescription("reviews need users: turn authentication on and log in");
            case NOT_CHECKED ->
                Status.FAILED_PRECONDITION.withDescription("the JSON Schema of " + name + " has changed: try again");
            case MALFORMED ->
                Status.INVALID_ARGUMENT.withDescription(
                        "the file for " + name + " has an escape \\u without four hexadecimal digits: write a"
                                + " backslash as \\\\, or give the file the format text");
            case TOO_LONG ->
                Status.FAILED_PRECONDITION.withDescription("the canary of " + name
                        + " and its current release are too long for one file: divide it into several namespaces");
            case PUBLIC_NAME_TAKEN ->
                Status.FAILED_PRECONDITION.withDescription(
                        "the application " + name + " has a public namespace of this name");
            case RELEASED_TWICE ->
                Status.INVALID_ARGUMENT.withDescription("a request can release " + name + " once only");
            case TOO_MANY ->
                Status.RESOURCE_EXHAUSTED.withDescription("a namespace can have 20 canaries, and a request "
                        + ConfigRequest.OPERATIONS_MAX + " operations");
        };
        return error(status, refused.reason());
    }

    /// @param problem continues a sentence that begins with the file
    static StatusRuntimeException notValid(NamespaceId namespace, @Nullable String problem) {
        return error(
                Status.INVALID_ARGUMENT.withDescription("the file for " + namespace.path() + " " + problem), NOT_VALID);
    }

    /// Another member may have the key.
    static StatusRuntimeException noMasterKey(NamespaceId namespace, IOException problem) {
        return error(
                Status.UNAVAILABLE
                        .withDescription("the secrets of " + namespace.path() + " cannot be encrypted or decrypted: "
                                + problem.getMessage())
                        .withCause(problem),
                NO_MASTER_KEY);
    }

    /// No repetition helps: the operator has not turned secrets on.
    static StatusRuntimeException secretsOff(NamespaceId namespace) {
        return error(
                Status.FAILED_PRECONDITION.withDescription("the file for " + namespace.path()
                        + " has a secret, and secrets need a master key: start each member with --secret-keys"),
                NO_MASTER_KEY);
    }

    /// The state with which a file was prepared is old.
    static StatusRuntimeException notChecked() {
        return error(Status.ABORTED.withDescription("the configuration has changed: try again"), Reason.NOT_CHECKED);
    }

    static StatusRuntimeException noRelease(NamespaceId namespace) {
        return error(
                Status.NOT_FOUND.withDescription("the namespace " + namespace.path() + " has no release"),
                Reason.NO_SUCH_RELEASE);
    }

    private static StatusRuntimeException error(Status status, Reason reason) {
        return error(status, reason.name());
    }

    private static StatusRuntimeException error(Status status, String reason) {
        return GrpcErrors.withReason(status, reason);
    }

    /// The name of a [Reason], [#NOT_VALID] or [#NO_MASTER_KEY]; empty for errors of other kinds.
    public static String reason(StatusRuntimeException error) {
        return GrpcErrors.reason(error);
    }
}
