package io.althing.cli.migrate.engine;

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
import io.althing.client.migration.Migrations;
import java.util.List;
import java.util.Optional;

/// The blocking calls of the service `Migrations` that the engine needs. They throw the SDK's
/// exceptions.
public interface ClusterCalls {
    ListMigrationsResponse list(ListMigrationsRequest request);

    Migration claim(ClaimMigrationRequest request);

    Migration report(ReportMigrationRequest request);

    Migration move(MoveMigrationRequest request);

    ReadMigrationItemsResponse read(ReadMigrationItemsRequest request);

    WriteMigrationItemsResponse write(WriteMigrationItemsRequest request);

    MigrationChangesResponse changes(MigrationChangesRequest request);

    default List<Migration> all() {
        return list(ListMigrationsRequest.getDefaultInstance()).getMigrationsList();
    }

    default Optional<Migration> find(String name) {
        return all().stream().filter(each -> each.getName().equals(name)).findFirst();
    }

    static ClusterCalls of(Migrations calls) {
        return new ClusterCalls() {
            @Override
            public ListMigrationsResponse list(ListMigrationsRequest request) {
                return calls.list(request).await();
            }

            @Override
            public Migration claim(ClaimMigrationRequest request) {
                return calls.claim(request).await();
            }

            @Override
            public Migration report(ReportMigrationRequest request) {
                return calls.report(request).await();
            }

            @Override
            public Migration move(MoveMigrationRequest request) {
                return calls.move(request).await();
            }

            @Override
            public ReadMigrationItemsResponse read(ReadMigrationItemsRequest request) {
                return calls.read(request).await();
            }

            @Override
            public WriteMigrationItemsResponse write(WriteMigrationItemsRequest request) {
                return calls.write(request).await();
            }

            @Override
            public MigrationChangesResponse changes(MigrationChangesRequest request) {
                return calls.changes(request).await();
            }
        };
    }
}
