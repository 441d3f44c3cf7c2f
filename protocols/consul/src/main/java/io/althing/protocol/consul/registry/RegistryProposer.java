package io.althing.protocol.consul.registry;

import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryResponse.Refused;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.store.command.CommandResult;
import java.util.List;
import java.util.function.Consumer;

/// Changes the registry on behalf of a client.
public final class RegistryProposer {
    private RegistryProposer() {}

    /// Executes the operations atomically. If there are none, it writes nothing and runs `done`.
    ///
    /// @param done sends the response after a success
    /// @param refused responds, or throws the error for the client, if the registry refuses an
    ///     operation
    public static void write(
            ApiCall call, List<RegistryOperation> operations, Runnable done, Consumer<Refused> refused) {
        if (operations.isEmpty()) {
            done.run();
            return;
        }
        RegistrationPermissions.require(
                call,
                operations,
                () -> call.write(new RegistryRequest(operations).command(), result -> {
                    if (result instanceof CommandResult.ModuleResult(var _, RegistryResponse response)) {
                        switch (response) {
                            case RegistryResponse.Done _ -> done.run();
                            case Refused refusal -> refused.accept(refusal);
                        }
                    }
                }));
    }

    /// Executes the operations atomically. If the registry refuses one, the client gets an error
    /// with the reason.
    public static void write(ApiCall call, List<RegistryOperation> operations, Runnable done) {
        write(call, operations, done, refusal -> {
            throw error(refusal);
        });
    }

    /// Checks that the caller may write a request, without writing it.
    ///
    /// @throws ApiException if the caller lacks the permission
    public static void checkPermission(ApiCall call, RegistryRequest request) {
        if (!isPermitted(call, request)) {
            throw ApiException.permissionDenied();
        }
    }

    static boolean isPermitted(ApiCall call, RegistryRequest request) {
        var authorizer = call.member().store().authorizer();
        return authorizer.check(request.command().onBehalfOf(call.caller())) == null;
    }

    /// Converts a refusal of the registry into the error for the client.
    public static ApiException error(Refused refusal) {
        String name = "\"" + refusal.name() + "\"";
        return switch (refusal.reason()) {
            case NO_SUCH_NODE -> new ApiException(500, "Missing node registration: there is no node " + name);
            case NO_SUCH_INSTANCE ->
                new ApiException(
                        404,
                        "Unknown service ID " + name + ". Ensure that the service ID is passed, not the service name.");
            case NO_SUCH_CHECK ->
                new ApiException(
                        404, "Unknown check ID " + name + ". Ensure that the check ID is passed, not the check name.");
            case INVALID ->
                new ApiException(
                        400,
                        "Invalid name or number: " + name + ". Names have 1 to 512 bytes and no control"
                                + " characters");
            case TOO_LARGE -> new ApiException(413, "the registration of " + name + " takes more than 64 KiB");
            case FULL -> new ApiException(429, refusal.name());
            case TOO_MANY_SPELLINGS ->
                ApiException.badRequest(RegistryRequest.SPELLINGS_MAX + " services have the name " + name
                        + " in other mixes of upper and lower case: use one of their spellings");
            case NO_SUCH_LEASE, CHANGED, CHECK_IS_CRITICAL ->
                new ApiException(500, "refused: " + refusal.reason() + " " + name);
        };
    }
}
