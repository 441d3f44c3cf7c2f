package io.althing.client.migration;

import io.althing.api.v1.BeginMigrationRequest;
import io.althing.api.v1.ClaimMigrationRequest;
import io.althing.api.v1.FinishMigrationRequest;
import io.althing.api.v1.ListMigrationsRequest;
import io.althing.api.v1.ListMigrationsResponse;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationChangesRequest;
import io.althing.api.v1.MigrationChangesResponse;
import io.althing.api.v1.MigrationsGrpc;
import io.althing.api.v1.MoveMigrationRequest;
import io.althing.api.v1.ReadMigrationItemsRequest;
import io.althing.api.v1.ReadMigrationItemsResponse;
import io.althing.api.v1.RecordMigrationComparisonRequest;
import io.althing.api.v1.ReportMigrationRequest;
import io.althing.api.v1.WriteMigrationItemsRequest;
import io.althing.api.v1.WriteMigrationItemsResponse;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.util.function.Function;

/// The calls for live migrations from other systems, with the messages that `migrations.proto`
/// describes. They are meant for tools such as `ctl migrate`, and need the role `root`.
public final class Migrations {
    private final Rpc rpc;

    public Migrations(Rpc rpc) {
        this.rpc = rpc;
    }

    /// Returns the calls for migrations of services.
    public RegistryCalls registry() {
        return new RegistryCalls(rpc);
    }

    public Answer<ListMigrationsResponse> list(ListMigrationsRequest request) {
        return rpc.read(MigrationsGrpc.getListMethod(), request, Function.identity());
    }

    public Answer<Migration> begin(BeginMigrationRequest request) {
        return rpc.write(MigrationsGrpc.getBeginMethod(), request, Function.identity());
    }

    public Answer<Migration> claim(ClaimMigrationRequest request) {
        return rpc.idempotent(MigrationsGrpc.getClaimMethod(), request, Function.identity());
    }

    public Answer<Migration> report(ReportMigrationRequest request) {
        return rpc.write(MigrationsGrpc.getReportMethod(), request, Function.identity());
    }

    public Answer<Migration> move(MoveMigrationRequest request) {
        return rpc.write(MigrationsGrpc.getMoveMethod(), request, Function.identity());
    }

    public Answer<Migration> recordComparison(RecordMigrationComparisonRequest request) {
        return rpc.idempotent(MigrationsGrpc.getRecordComparisonMethod(), request, Function.identity());
    }

    public Answer<Migration> finish(FinishMigrationRequest request) {
        return rpc.write(MigrationsGrpc.getFinishMethod(), request, Function.identity());
    }

    public Answer<ReadMigrationItemsResponse> read(ReadMigrationItemsRequest request) {
        return rpc.read(MigrationsGrpc.getReadMethod(), request, Function.identity());
    }

    public Answer<WriteMigrationItemsResponse> write(WriteMigrationItemsRequest request) {
        return rpc.write(MigrationsGrpc.getWriteMethod(), request, Function.identity());
    }

    public Answer<MigrationChangesResponse> changes(MigrationChangesRequest request) {
        return rpc.read(MigrationsGrpc.getChangesMethod(), request, Function.identity());
    }
}
