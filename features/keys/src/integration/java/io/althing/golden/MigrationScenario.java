package io.althing.golden;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulRequest.ConfirmKeys.Stage;
import io.althing.feature.consul.state.ConsulRequest.Copy;
import io.althing.feature.consul.state.KeyScope;
import io.althing.feature.keys.state.migration.MigrationModule;
import io.althing.feature.keys.state.migration.MigrationMove;
import io.althing.feature.keys.state.migration.MigrationOperation;
import io.althing.feature.keys.state.migration.MigrationPhase;
import io.althing.feature.keys.state.migration.MigrationRecord;
import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.NodeKind;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.stream.Stream;

/// Every operation and table of live migrations, and the copies into Consul's keys and the znodes.
record MigrationScenario(Recording log) {
    private static final Bytes TEXT = Bytes.utf8("text");

    void run() {
        if (log.member.store().membership().featureLevel() >= FeatureLevel.THIRD) {
            log.write(MigrationModule.MACHINE, new MigrationOperation.AdvanceInitialLoad("digest", 0, 2));
            log.write(MigrationModule.MACHINE, new MigrationOperation.AdvanceInitialLoad("digest", 1, 2));
        }
        begin("finished");
        long fence = write(new MigrationOperation.ClaimMigration("finished", "follower", true, "old:2379"))
                .owner()
                .fence();
        write(new MigrationOperation.AdmitCopy(
                "finished", fence, log.member.store().revision() + 10, false));
        if (log.member.store().membership().featureLevel() >= FeatureLevel.SECOND) {
            write(new MigrationOperation.AdmitVersionedCopy(
                    "finished", fence, 0, List.of(new MigrationOperation.KeyVersion(TEXT, 7))));
            write(new MigrationOperation.ReserveRevisions("finished", fence, 0, 10));
        }
        report(fence, MigrationPhase.COPYING);
        report(fence, MigrationPhase.FOLLOWING);
        write(new MigrationOperation.MoveMigration("finished", MigrationMove.SWITCH, 600_000, 500));
        report(fence, MigrationPhase.SWITCHING);
        report(fence, MigrationPhase.SWITCHED);
        write(new MigrationOperation.MoveMigration("finished", MigrationMove.ROLLBACK, 600_000, 0));
        report(fence, MigrationPhase.ROLLING_BACK);
        write(new MigrationOperation.MoveMigration("finished", MigrationMove.STAY, 0, 0));
        write(new MigrationOperation.RecordMigrationComparison("finished", Bytes.EMPTY));
        write(new MigrationOperation.FinishMigration("finished", false));

        long lease = begin("running").lease();
        log.write(
                ConsulModule.MACHINE,
                new ConsulRequest.CopyKeys(
                        lease,
                        Stream.of(Copy.values())
                                .map(each -> new ConsulRequest.CopiedKey(each, "copied/" + each, TEXT, 1, 2))
                                .toList()));
        confirm(lease, Stage.END, List.of());
        confirm(lease, Stage.BEGIN, List.of());
        var key = new KeyScope(false, "unconfirmed/key");
        log.write(
                ConsulModule.MACHINE,
                new ConsulRequest.RequestKeys(List.of(key, new KeyScope(true, "unconfirmed/a/"))));
        confirm(lease, Stage.CONTINUE, List.of(key));
        var node = new ZooKeeperRequest.ImportedNode(
                "/stand-in", TEXT, List.of(AclEntry.ANYONE), NodeKind.PERSISTENT, 0, 1, 2, 3, 4, 5, 6, 0, 1);
        log.write(
                ZooKeeperModule.MACHINE,
                new ZooKeeperRequest.CopyNodes(
                        8, lease, List.of("/absent"), List.of("/absent"), List.of(), List.of(node), List.of()));
    }

    private void confirm(long lease, Stage stage, List<KeyScope> names) {
        var keys = names.stream()
                .map(name -> new ConsulRequest.CopiedKey(Copy.FREE, name.key(), TEXT, 1, 2))
                .toList();
        log.write(ConsulModule.MACHINE, new ConsulRequest.ConfirmKeys(lease, "unconfirmed/", stage, keys, names));
    }

    private MigrationRecord begin(String name) {
        var names = new MigrationRecord.Names(Bytes.utf8("migrated/"), Bytes.utf8("migrated0"));
        return write(new MigrationOperation.BeginMigration(
                name, new MigrationRecord.Subject("etcd", "migrated/", 0, List.of(names)), "old:2379"));
    }

    private void report(long fence, MigrationPhase phase) {
        write(new MigrationOperation.ReportMigration("finished", fence, phase, Bytes.EMPTY, false));
    }

    private MigrationRecord write(MigrationOperation operation) {
        return ((MigrationModule.Changed)
                        log.write(MigrationModule.MACHINE, operation).response())
                .migration();
    }
}
