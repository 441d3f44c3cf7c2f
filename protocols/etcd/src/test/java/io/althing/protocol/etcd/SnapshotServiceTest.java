package io.althing.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolOptions;
import io.althing.platform.SoloMember;
import io.althing.protocol.etcd.snapshot.SnapshotFile;
import io.althing.protocol.etcd.snapshot.SnapshotReader;
import io.althing.protocol.etcd.snapshot.SnapshotSummary;
import io.althing.store.Store;
import io.althing.store.StoreImporter;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.Digests;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.grpc.Context;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class SnapshotServiceTest {
    @TempDir
    Path root;

    @RegisterExtension
    final GrpcFixture fixture = new GrpcFixture();

    private Iterator<SnapshotResponse> snapshot() {
        return MaintenanceGrpc.newBlockingStub(fixture.channel()).snapshot(SnapshotRequest.getDefaultInstance());
    }

    private Path save() throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (Iterator<SnapshotResponse> responses = snapshot(); responses.hasNext(); ) {
            responses.next().getBlob().writeTo(all);
        }
        return Files.write(root.resolve("snapshot.db"), all.toByteArray());
    }

    private static Store restore(Path file, SnapshotReader.RestoreOptions restoreOptions) throws IOException {
        var engine = new MemoryDirectory().open();
        SnapshotReader.read(
                file, new StoreImporter(engine), restoreOptions, new byte[0], SnapshotReader.ReadProgress.NONE);
        return Store.open(engine);
    }

    @Test
    void aSnapshotIsSentInChunksFollowedByItsHash() throws IOException {
        for (int i = 0; i < 50; i++) {
            fixture.put("key" + i, "v".repeat(4000));
        }
        List<SnapshotResponse> responses = new ArrayList<>();
        snapshot().forEachRemaining(responses::add);

        long total = 0;
        var sha = Digests.sha256();
        for (SnapshotResponse response : responses.subList(0, responses.size() - 1)) {
            assertThat(response.hasHeader()).isFalse();
            total += response.getBlob().size();
            sha.update(response.getBlob().asReadOnlyByteBuffer());
        }
        assertThat(total).isGreaterThan(200_000).isEqualTo((total / 4096) * 4096);
        long remaining = total;
        for (SnapshotResponse response : responses.subList(0, responses.size() - 1)) {
            assertThat(response.getBlob().size()).isEqualTo((int) Math.min(remaining, 32 << 10));
            remaining -= response.getBlob().size();
            assertThat(response.getRemainingBytes()).isEqualTo(remaining);
        }
        assertThat(responses.getLast().getRemainingBytes()).isZero();
        assertThat(responses.getLast().getBlob().toByteArray()).isEqualTo(sha.digest());
    }

    @Test
    void theFileContainsTheStoreAtOneRevision() throws IOException {
        fixture.leases()
                .leaseGrant(
                        LeaseGrantRequest.newBuilder().setID(0x1234).setTTL(600).build());
        fixture.put("a", "1");
        fixture.kv()
                .put(PutRequest.newBuilder()
                        .setKey(GrpcFixture.bytes("a"))
                        .setValue(GrpcFixture.bytes("2"))
                        .setLease(0x1234)
                        .build());
        fixture.put("b", "1");
        fixture.kv()
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(GrpcFixture.bytes("b"))
                        .build());
        Path file = save();
        SnapshotFile.verify(file);
        assertThat(SnapshotSummary.of(file).revision()).isEqualTo(5);
        // Four versions, one lease, and what etcd keeps of auth, of the log and of its format.
        assertThat(SnapshotSummary.of(file).totalKeys()).isEqualTo(4 + 1 + 2 + 3);
        assertThat(SnapshotSummary.of(file).version()).isEqualTo("3.6.0");

        try (Store store = restore(file, SnapshotReader.RestoreOptions.NONE)) {
            Store original = fixture.member().store();
            for (long revision = 2; revision <= 5; revision++) {
                assertThat(store.hash(revision)).isEqualTo(original.hash(revision));
            }
            assertThat(store.leases()).isEqualTo(original.leases());
            assertThat(store.leaseKeys(0x1234)).isEqualTo(original.leaseKeys(0x1234));
            assertThat(store.compactedRevision()).isEqualTo(-1);
        }
    }

    @Test
    void theFileOfANewClusterHasItsFirstRevision() throws IOException {
        assertThat(SnapshotSummary.of(save()).revision()).isEqualTo(1);
    }

    @Test
    void aBumpedAndCompactedSnapshotHasNoHistory() throws IOException {
        fixture.put("a", "1");
        try (Store store = restore(save(), new SnapshotReader.RestoreOptions(1000, true))) {
            assertThat(store.revision()).isEqualTo(1002);
            assertThat(store.compactedRevision()).isEqualTo(1002);
            while (store.maintenance().compactStep()) {
                // Until the compaction is finished.
            }
            assertThat(store.size().keys()).isEqualTo(1);
            assertThat(store.range(RangeQuery.of(KeyRange.single(Bytes.utf8("a"))))
                            .toString())
                    .contains("modRevision=2");
        }
    }

    @Test
    void moreThanFourConcurrentSnapshotsAreRefused() {
        List<Context.CancellableContext> contexts = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            fixture.put("key" + i, "v".repeat(100_000));
        }
        for (int i = 0; i < 4; i++) {
            var context = Context.current().withCancellation();
            context.run(() -> assertThat(snapshot().next().getBlob().size()).isPositive());
            contexts.add(context);
        }
        assertThatThrownBy(() -> snapshot().next()).hasMessageContaining("too many requests");
        contexts.forEach(context -> context.cancel(null));
    }

    @Test
    void temporaryFilesAreDeletedEvenIfClientsCancel() throws IOException {
        for (int i = 0; i < 500; i++) {
            fixture.put("key" + i, "v".repeat(10_000));
        }
        for (int i = 0; i < 3; i++) {
            var context = Context.current().withCancellation();
            context.run(() -> assertThat(snapshot().next().getBlob().size()).isPositive());
            context.cancel(null);
        }
        save();
        try (var files = Files.list(fixture.member().temporary)) {
            assertThat(files).isEmpty();
        }
    }

    @Test
    void filesLeftByACrashAreDeleted() throws IOException {
        SoloMember member = new SoloMember();
        Files.writeString(member.temporary.resolve("snapshot-7"), "half");
        try (ProtocolContext protocols = new ProtocolContext(member, ProtocolOptions.DEFAULT)) {
            new EtcdProtocol(protocols, EtcdOptions.DEFAULT, member.temporary).close();
        }
        try (var files = Files.list(member.temporary)) {
            assertThat(files).isEmpty();
        }
        member.close();
    }
}
