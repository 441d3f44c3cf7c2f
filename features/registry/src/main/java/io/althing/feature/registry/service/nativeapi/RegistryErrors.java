package io.althing.feature.registry.service.nativeapi;

import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.platform.grpc.GrpcErrors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/// Errors of the service registry: a status, a text with the next step, and a reason for programs.
final class RegistryErrors {
    private RegistryErrors() {}

    static StatusRuntimeException of(RegistryResponse.Refused refused) {
        Status status = switch (refused.reason()) {
            case NO_SUCH_NODE -> Status.NOT_FOUND.withDescription("there is no node " + refused.name());
            case NO_SUCH_INSTANCE -> Status.NOT_FOUND.withDescription("there is no instance " + refused.name());
            case NO_SUCH_CHECK -> Status.NOT_FOUND.withDescription("there is no health check " + refused.name());
            case NO_SUCH_LEASE -> Status.NOT_FOUND.withDescription("the lease has ended: grant another one");
            case CHANGED ->
                Status.FAILED_PRECONDITION.withDescription(refused.name() + " was changed by another client");
            case CHECK_IS_CRITICAL ->
                Status.FAILED_PRECONDITION.withDescription("the health check " + refused.name() + " is critical");
            case INVALID ->
                Status.INVALID_ARGUMENT.withDescription(
                        "'" + refused.name() + "' has an invalid name or an invalid number");
            case TOO_LARGE -> Status.INVALID_ARGUMENT.withDescription(refused.name() + " is larger than 64 KiB");
            case TOO_MANY_SPELLINGS ->
                Status.FAILED_PRECONDITION.withDescription(RegistryRequest.SPELLINGS_MAX + " services have the name "
                        + refused.name() + " in other cases: use one of their spellings");
        };
        return error(status, refused.reason().name());
    }

    static StatusRuntimeException noSuchDatacenter(String name) {
        return error(
                Status.NOT_FOUND.withDescription("there is no copy of the services of the data centre " + name
                        + ": `ctl datacenters` lists those that are followed"),
                "NO_SUCH_DATACENTER");
    }

    static StatusRuntimeException invalid(String text) {
        return error(Status.INVALID_ARGUMENT.withDescription(text), "INVALID");
    }

    private static StatusRuntimeException error(Status status, String reason) {
        return GrpcErrors.withReason(status, reason);
    }
}
