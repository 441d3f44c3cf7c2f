package io.althing.chaos.migration;

import io.althing.api.v1.ClaimMigrationRequest;
import io.althing.api.v1.ListMigrationsRequest;
import io.althing.api.v1.ListMigrationsResponse;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationChangesRequest;
import io.althing.api.v1.MigrationChangesResponse;
import io.althing.api.v1.MoveMigrationRequest;
import io.althing.api.v1.ReadMigrationItemsRequest;
import io.althing.api.v1.ReadMigrationItemsResponse;
import io.althing.api.v1.ReportMigrationRequest;
import io.althing.api.v1.WriteMigrationItemsRequest;
import io.althing.api.v1.WriteMigrationItemsResponse;
import io.althing.cli.migrate.engine.ClusterCalls;
import io.althing.client.error.UnavailableException;
import io.grpc.stub.StreamObserver;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// The calls of the engine to a [ClusterModel].
///
/// @param network delivers a request, and returns null if it has got no response
record ModelCalls(ClusterModel cluster, UnaryOperator<Supplier<?>> network) implements ClusterCalls {
    // The network returns the response of the request, or null.
    @SuppressWarnings("unchecked")
    private <Q, R> R call(BiConsumer<Q, StreamObserver<R>> method, Q request) {
        R response = (R) network.apply(() -> ClusterModel.call(method, request)).get();
        if (response == null) {
            throw new UnavailableException("the cluster does not respond", null);
        }
        return response;
    }

    @Override
    public ListMigrationsResponse list(ListMigrationsRequest request) {
        return call(cluster.service::list, request);
    }

    @Override
    public Migration claim(ClaimMigrationRequest request) {
        return call(cluster.service::claim, request);
    }

    @Override
    public Migration report(ReportMigrationRequest request) {
        return call(cluster.service::report, request);
    }

    @Override
    public Migration move(MoveMigrationRequest request) {
        return call(cluster.service::move, request);
    }

    @Override
    public ReadMigrationItemsResponse read(ReadMigrationItemsRequest request) {
        return call(cluster.service::read, request);
    }

    @Override
    public WriteMigrationItemsResponse write(WriteMigrationItemsRequest request) {
        return call(cluster.service::write, request);
    }

    @Override
    public MigrationChangesResponse changes(MigrationChangesRequest request) {
        return call(cluster.service::changes, request);
    }
}
