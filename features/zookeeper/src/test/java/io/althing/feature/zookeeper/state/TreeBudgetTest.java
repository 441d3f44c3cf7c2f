package io.althing.feature.zookeeper.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.WorkBudget;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TreeBudgetTest {
    private final TreeFixture fixture = new TreeFixture();
    private final SessionAttachment session = fixture.open();

    private CommandResult multi(List<? extends TreeOperation> operations) {
        var result = fixture.apply(
                new ZooKeeperRequest.Write(session, fixture.identities, true, List.<TreeOperation>copyOf(operations))
                        .command());
        fixture.store.publish();
        return result;
    }

    private void done(List<? extends TreeOperation> operations) {
        assertThat(multi(operations))
                .isInstanceOfSatisfying(
                        CommandResult.ModuleResult.class,
                        result -> assertThat(result.response().isRefusal()).isFalse());
    }

    private void createWithLongAcl(String path) {
        var acl = new ArrayList<>(List.of(AclEntry.ANYONE));
        IntStream.range(1, 1_000).forEach(user -> acl.add(new AclEntry(AclEntry.ALL, "digest", user + ":hash")));
        fixture.done(session, TreeFixture.withAcl(path, acl.toArray(AclEntry[]::new)));
    }

    @Test
    void aTransactionThatChecksALongAclVeryOftenIsRefused() {
        createWithLongAcl("/a");
        var operations = new ArrayList<TreeOperation>(List.of(TreeFixture.node("/b")));
        operations.addAll(Collections.nCopies(49_000, new TreeOperation.CheckVersion("/a", 0)));

        assertThat(multi(operations))
                .isEqualTo(new CommandResult.Failed(fixture.store.revision(), CommandResult.Failure.STEP_LIMIT));
        assertThat(fixture.tree().find("/b")).isNull();
    }

    /// ZooKeeper's requests have up to 1 MB.
    @Test
    void theLargestTransactionsOnOrdinaryNodesFit() {
        fixture.done(
                session,
                new TreeOperation.Create(
                        "/a", Bytes.wrap(new byte[2_000]), TreeFixture.OPEN, NodeKind.PERSISTENT, false, 0));
        done(Collections.nCopies(49_000, new TreeOperation.CheckVersion("/a", 0)));
        done(IntStream.range(0, 20_000)
                .mapToObj(node -> TreeFixture.node("/a/" + node))
                .toList());
        done(IntStream.range(0, 20_000)
                .mapToObj(node -> TreeFixture.delete("/a/" + node))
                .toList());
    }

    @Test
    void theEndOfASessionReadsLongAclsOfParentsAndQuotasOnce() {
        createWithLongAcl("/a");
        fixture.create(session, "/zookeeper/quota/a");
        fixture.create(session, "/zookeeper/quota/a/zookeeper_limits");
        done(IntStream.range(0, 500)
                .mapToObj(node -> TreeFixture.node("/a/" + node, NodeKind.EPHEMERAL))
                .toList());
        createWithLongAcl("/zookeeper/quota/a/zookeeper_stats");

        fixture.expire(session);

        assertThat(fixture.store.lastHeldBytes()).isLessThan(WorkBudget.STEPS_MAX / 10);
        assertThat(fixture.find("/zookeeper/quota/a/zookeeper_stats").data()).hasToString("count=1,bytes=0");
        fixture.checkInvariants();
    }
}
