package io.althing.client.migration;

import io.althing.api.v1.DeregisterInstanceRequest;
import io.althing.api.v1.DeregisterInstanceResponse;
import io.althing.api.v1.ListInstancesRequest;
import io.althing.api.v1.ListInstancesResponse;
import io.althing.api.v1.RegisterInstanceRequest;
import io.althing.api.v1.RegisterInstanceResponse;
import io.althing.api.v1.ReportHealthRequest;
import io.althing.api.v1.ReportHealthResponse;
import io.althing.api.v1.ServicesGrpc;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.util.function.Function;

/// The calls with which a migration copies instances of services, with the messages that
/// `services.proto` describes. Applications use `Althing.services` instead.
public final class RegistryCalls {
    private final Rpc rpc;

    RegistryCalls(Rpc rpc) {
        this.rpc = rpc;
    }

    public Answer<ListInstancesResponse> listInstances(ListInstancesRequest request) {
        return rpc.read(ServicesGrpc.getListInstancesMethod(), request, Function.identity());
    }

    public Answer<RegisterInstanceResponse> register(RegisterInstanceRequest request) {
        return rpc.idempotent(ServicesGrpc.getRegisterMethod(), request, Function.identity());
    }

    public Answer<ReportHealthResponse> reportHealth(ReportHealthRequest request) {
        return rpc.idempotent(ServicesGrpc.getReportHealthMethod(), request, Function.identity());
    }

    public Answer<DeregisterInstanceResponse> deregister(DeregisterInstanceRequest request) {
        return rpc.idempotent(ServicesGrpc.getDeregisterMethod(), request, Function.identity());
    }
}
