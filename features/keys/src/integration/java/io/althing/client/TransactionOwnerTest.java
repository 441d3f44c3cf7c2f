package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.KeyTransactionId;
import io.althing.api.v1.KeyTransactionOutcome;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.KeyWrite;
import io.althing.api.v1.LockKeyRequest;
import io.althing.api.v1.PrewriteRequest;
import io.althing.api.v1.ShardsGrpc;
import io.althing.api.v1.ShardsRequest;
import io.althing.client.admin.Permission;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.keys.KeysNetwork;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Keys;
import io.althing.client.rpc.RetryMode;
import io.althing.testkit.TestCluster;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Eve knows the ids of Ann's key transactions.
@Tag("extended")
class TransactionOwnerTest {
    private static TestCluster cluster;
    private static Althing root;
    private static Althing ann;
    private static Althing eve;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(1, "--bcrypt-cost=4", "--feature-quota-bytes=keys=20000");
        try (Althing setup = cluster.connect()) {
            setup.shards()
                    .admin()
                    .addCluster("home", List.of(cluster.endpoint(0).toString()));
            setup.shards().admin().move(Bytes.of("a"), Bytes.EMPTY, "home", _ -> {});
            for (String name : List.of("root", "ann", "eve", "mallory")) {
                setup.access().addRole(name).await();
                setup.access().addUser(name, "secret").await();
                setup.access().grantRole(name, name).await();
            }
            for (String prefix : List.of("ann", "eve", "shards/")) {
                var permission = new Permission(Permission.Kind.READWRITE, Keys.prefix(prefix));
                setup.access()
                        .grant(prefix.equals("eve") ? "eve" : "ann", permission)
                        .await();
            }
            setup.access().enable().await();
        }
        root = cluster.connect(AlthingOptions.defaults().login("root", "secret"));
        ann = cluster.connect(AlthingOptions.defaults().login("ann", "secret"));
        eve = cluster.connect(AlthingOptions.defaults().login("eve", "secret"));
    }

    @AfterAll
    static void stop() {
        List.of(root, ann, eve).forEach(Althing::close);
        cluster.close();
    }

    private static <Q, A> A call(Althing user, MethodDescriptor<Q, A> method, Q request) {
        KeysNetwork network = user.shards().network();
        return network.await(network.send(List.of(), method, request, RetryMode.WRITE));
    }

    private static KeyTransactionId id(long number) {
        return KeyTransactionId.newBuilder()
                .setId(number)
                .setDeadlineMillis(cluster.member(0).clusterClock().millis() + 100_000)
                .build();
    }

    private static KeyWrite write(String key, String value) {
        return KeyWrite.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    private static void lock(Althing user, KeyTransactionId id, String key) {
        var request = LockKeyRequest.newBuilder().setTransaction(id).setKey(ByteString.copyFromUtf8(key));
        call(user, KeyTransactionsGrpc.getLockMethod(), request.build());
    }

    private static long commit(Althing user, KeyTransactionId id, String key) {
        var request = CommitKeysRequest.newBuilder().setTransaction(id).addWrites(write(key, "x"));
        return call(user, KeyTransactionsGrpc.getCommitMethod(), request.build())
                .getRevision();
    }

    private static KeyTransactionOutcome rollBack(Althing user, KeyTransactionId id) {
        return call(user, KeyTransactionsGrpc.getRollbackMethod(), id);
    }

    private static boolean isLocked(String key) {
        return root.shards().admin().contention("").transactions().stream()
                .anyMatch(open -> open.lockedKeys().contains(key));
    }

    @Test
    void anotherUserCanNeitherEndNorExtendATransactionWithLocks() {
        KeyTransactionId id = id(1);
        lock(ann, id, "ann/1");
        assertThatThrownBy(() -> rollBack(eve, id)).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> lock(eve, id, "eve/1")).isInstanceOf(AccessDeniedException.class);
        commit(eve, id, "eve/1");
        assertThat(isLocked("ann/1")).isTrue();
        assertThat(commit(ann, id, "ann/1")).isEqualTo(rollBack(ann, id).getRevision());
        assertThat(isLocked("ann/1")).isFalse();
    }

    @Test
    void anotherUserCannotDecideAnOptimisticTransactionInAdvance() {
        KeyTransactionId id = id(2);
        rollBack(eve, id);
        assertThat(commit(ann, id, "ann/2")).isPositive();
        assertThat(rollBack(eve, id).getState()).isEqualTo(KeyTransactionOutcome.State.ROLLED_BACK);

        KeyTransactionId other = id(3);
        commit(eve, other, "eve/3");
        assertThat(rollBack(ann, other).getState()).isEqualTo(KeyTransactionOutcome.State.ROLLED_BACK);
    }

    @Test
    void rootCanRollBackTheTransactionOfAUser() {
        KeyTransactionId id = id(4);
        lock(ann, id, "ann/4");
        rollBack(root, id);
        assertThat(isLocked("ann/4")).isFalse();
        assertThatThrownBy(() -> commit(ann, id, "ann/4")).hasMessageContaining("has ended");
    }

    private static PrewriteRequest prewrite(long number) {
        long snapshot = call(ann, ShardsGrpc.getTimestampMethod(), ShardsRequest.getDefaultInstance())
                .getTimestamp();
        var request = PrewriteRequest.newBuilder()
                .setTransaction(id(number))
                .setSnapshot(snapshot)
                .setPrimaryCluster("home")
                .addWrites(write("sharded/" + number, "first"))
                .build();
        call(ann, ShardsGrpc.getPrewriteMethod(), request);
        return request;
    }

    @Test
    void aUserWithoutThePermissionForShardsCannotDecideAPrewrite() {
        KeyTransactionId id = prewrite(5).getTransaction();
        assertThatThrownBy(() -> rollBack(eve, id)).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> commit(eve, id, "eve/5")).isInstanceOf(AccessDeniedException.class);
        assertThat(isLocked("sharded/5")).isTrue();
    }

    @Test
    void aPrewriteCanBeRepeatedButNotChanged() {
        PrewriteRequest first = prewrite(6);
        call(ann, ShardsGrpc.getPrewriteMethod(), first);
        var changed =
                first.toBuilder().setWrites(0, write("sharded/6", "second")).build();
        assertThatThrownBy(() -> call(ann, ShardsGrpc.getPrewriteMethod(), changed))
                .isInstanceOf(InvalidRequestException.class);
    }

    @Test
    void rollbacksOfRandomIdsRefuseOnlyTheirUser() {
        try (Althing mallory = cluster.connect(AlthingOptions.defaults().login("mallory", "secret"))) {
            KeyTransactionId known = id(1_000);
            rollBack(mallory, known);
            assertThatThrownBy(() -> LongStream.range(1_001, 3_000).forEach(number -> rollBack(mallory, id(number))))
                    .hasMessageContaining("--feature-quota-bytes");

            KeyTransactionId own = id(999);
            lock(ann, own, "ann/999");
            assertThat(commit(ann, own, "ann/999")).isPositive();
            assertThat(List.of(rollBack(ann, id(998)), rollBack(mallory, known)))
                    .allMatch(outcome -> outcome.getState() == KeyTransactionOutcome.State.ROLLED_BACK);
            var empty = CommitKeysRequest.newBuilder().setTransaction(id(997)).build();
            assertThatThrownBy(() -> call(mallory, KeyTransactionsGrpc.getCommitMethod(), empty))
                    .hasMessageContaining("this user has no space");
        }
    }
}
