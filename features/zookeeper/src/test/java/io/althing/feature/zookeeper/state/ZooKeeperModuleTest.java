package io.althing.feature.zookeeper.state;

import static io.althing.feature.zookeeper.state.TreeFixture.OPEN;
import static io.althing.feature.zookeeper.state.TreeFixture.PASSWORD;
import static io.althing.feature.zookeeper.state.TreeFixture.data;
import static io.althing.feature.zookeeper.state.TreeFixture.delete;
import static io.althing.feature.zookeeper.state.TreeFixture.node;
import static io.althing.feature.zookeeper.state.TreeFixture.sequential;
import static io.althing.feature.zookeeper.state.TreeFixture.withTtl;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ZooKeeperModuleTest {
    private final TreeFixture zookeeper = new TreeFixture();
    private final SessionAttachment session = zookeeper.open();

    @AfterEach
    void invariantsHold() {
        zookeeper.checkInvariants();
    }

    @Test
    void reservedNodesExistFromTheStart() {
        var tree = new TreeFixture().tree();

        assertThat(tree.children("/")).containsExactly("zookeeper");
        assertThat(tree.children("/zookeeper")).containsExactly("config", "quota");
        assertThat(tree.find("/").stat()).isEqualTo(new NodeStat(0, 0, 0, 0, 0, -1, 0, 0, 0, 1, 0));
        assertThat(tree.find("/zookeeper").stat().childCount()).isEqualTo(2);
        assertThat(tree.descendantCount("/")).isEqualTo(3);
        assertThat(tree.zxid()).isZero();
    }

    @Test
    void reservedNodesCannotBeDeleted() {
        for (String path : List.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config")) {
            assertThat(zookeeper.error(session, delete(path))).as(path).isEqualTo(ZooKeeperError.BAD_ARGUMENTS);
            assertThat(zookeeper.error(session, node(path))).as(path).isEqualTo(ZooKeeperError.NODE_EXISTS);
        }
        assertThat(zookeeper.error(session, data("/zookeeper/config", "x"))).isEqualTo(ZooKeeperError.NO_AUTH);
        assertThat(zookeeper.done(session, data("/", "x")).stat().version()).isEqualTo(1);
        assertThat(zookeeper.find("/").data()).isEqualTo(Bytes.utf8("x"));
        assertThat(zookeeper.tree().children("/")).containsExactly("zookeeper");
    }

    @Test
    void aNewNodeAndItsParentHaveTheStatOfZooKeeper() {
        zookeeper.create(session, "/a");
        long czxid = zookeeper.stat("/a").czxid();
        zookeeper.timeMillis = 5_000;
        var created = zookeeper.done(
                session, new TreeOperation.Create("/a/b", Bytes.utf8("12345"), OPEN, NodeKind.EPHEMERAL, false, 0));
        long zxid = zookeeper.tree().zxid();

        assertThat(zxid).isGreaterThan(czxid);
        assertThat(created.stat())
                .isEqualTo(new NodeStat(zxid, zxid, 5_000, 5_000, 0, 0, 0, session.session(), 5, 0, zxid))
                .isEqualTo(zookeeper.stat("/a/b"));
        assertThat(zookeeper.stat("/a")).isEqualTo(new NodeStat(czxid, czxid, 1_000, 1_000, 0, 1, 0, 0, 0, 1, zxid));

        zookeeper.done(session, delete("/a/b"));
        assertThat(zookeeper.stat("/a"))
                .isEqualTo(new NodeStat(
                        czxid,
                        czxid,
                        1_000,
                        1_000,
                        0,
                        2,
                        0,
                        0,
                        0,
                        0,
                        zookeeper.tree().zxid()));
    }

    @Test
    void nullDataIsNotEmptyData() {
        zookeeper.create(session, "/a");
        assertThat(zookeeper.find("/a").data()).isEqualTo(Bytes.EMPTY);

        assertThat(zookeeper.done(session, data("/a", null)).stat().dataLength())
                .isZero();
        assertThat(zookeeper.find("/a").data()).isNull();
    }

    @Test
    void createChecksInTheOrderOfZooKeeper() {
        zookeeper.done(session, node("/e", NodeKind.EPHEMERAL));

        assertThat(zookeeper.error(session, node("a"))).isEqualTo(ZooKeeperError.BAD_ARGUMENTS);
        assertThat(zookeeper.error(session, node("x/a"))).isEqualTo(ZooKeeperError.NO_NODE);
        assertThat(zookeeper.error(session, node("/a//b"))).isEqualTo(ZooKeeperError.NO_NODE);
        assertThat(zookeeper.error(session, node("/e/"))).isEqualTo(ZooKeeperError.BAD_ARGUMENTS);
        assertThat(zookeeper.error(session, node("/.."))).isEqualTo(ZooKeeperError.BAD_ARGUMENTS);
        assertThat(zookeeper.error(session, node("/e/x"))).isEqualTo(ZooKeeperError.NO_CHILDREN_FOR_EPHEMERALS);
        assertThat(zookeeper.error(session, node("/e"))).isEqualTo(ZooKeeperError.NODE_EXISTS);
        assertThat(zookeeper.error(session, TreeFixture.withAcl("/x/y"))).isEqualTo(ZooKeeperError.INVALID_ACL);
        assertThat(zookeeper.error(session, withTtl("x", 0))).isEqualTo(ZooKeeperError.BAD_ARGUMENTS);
        assertThat(zookeeper.error(session, withTtl("/x", 1L << 40))).isEqualTo(ZooKeeperError.BAD_ARGUMENTS);
    }

    @Test
    void pathsWithOtherCharactersThanZooKeeperAllowsAreRefused() {
        for (String path : List.of("/a\u0001", "/a\u007f", "/a\ue000", "/a\ufff0", "/a😀", "/a/.", "/a/../b")) {
            assertThat(ZnodePaths.isValidPath(path)).as(path).isFalse();
        }
        for (String path : List.of("/", "/a b", "/...", "/.a", "/a.", "/ä/中文", "/a/..b")) {
            assertThat(ZnodePaths.isValidPath(path)).as(path).isTrue();
        }
    }

    @Test
    void sequentialNamesCountAllChildrenEverCreated() {
        zookeeper.create(session, "/q");
        zookeeper.create(session, "/q/plain");
        zookeeper.done(session, delete("/q/plain"));

        assertThat(zookeeper.done(session, sequential("/q/n-")).path()).isEqualTo("/q/n-0000000001");
        assertThat(zookeeper.done(session, sequential("/q/")).path()).isEqualTo("/q/0000000002");
        assertThat(zookeeper.tree().children("/q")).containsExactly("0000000002", "n-0000000001");
    }

    @Test
    void sequenceNumbersOverflowLikeThoseOfZooKeeper() {
        var parent = new ZooKeeperRequest.ImportedNode(
                "/q", null, OPEN, NodeKind.PERSISTENT, 0, 1, 1, 0, 0, 0, 0, Integer.MAX_VALUE, 1);
        zookeeper.send(new ZooKeeperRequest.ImportNodes(List.of(parent)));

        assertThat(zookeeper.done(session, sequential("/q/")).path()).isEqualTo("/q/2147483647");
        assertThat(zookeeper.done(session, sequential("/q/")).path()).isEqualTo("/q/-2147483648");
    }

    @Test
    void deletionsOfAnImportKeepTheImportedStatOfTheParent() {
        var parent =
                new ZooKeeperRequest.ImportedNode("/p", null, OPEN, NodeKind.PERSISTENT, 0, 1, 1, 0, 0, 0, 0, 7, 1);
        zookeeper.send(new ZooKeeperRequest.ImportNodes(List.of(parent)));
        zookeeper.create(session, "/p/a");
        zookeeper.create(session, "/p/a/b");
        long pzxid = zookeeper.stat("/p").pzxid();

        assertThat(zookeeper.send(new ZooKeeperRequest.DeleteImported(List.of("/p/a"))))
                .isEqualTo(new ZooKeeperResponse.Failed(ZooKeeperError.NOT_EMPTY, 0));
        zookeeper.send(new ZooKeeperRequest.DeleteImported(List.of("/p/a/b", "/p/none", "/p/a")));
        assertThat(zookeeper.tree().children("/p")).isEmpty();
        assertThat(zookeeper.stat("/p").pzxid()).isEqualTo(pzxid);
        zookeeper.checkInvariants();
    }

    @Test
    void operatorsWriteWithoutASession() {
        assertThat(zookeeper.create(SessionAttachment.NONE, "/a")).isEqualTo("/a");
        assertThat(zookeeper.error(SessionAttachment.NONE, node("/e", NodeKind.EPHEMERAL)))
                .isEqualTo(ZooKeeperError.SESSION_EXPIRED);
    }

    @Test
    void versionsAreChecked() {
        zookeeper.create(session, "/a");
        zookeeper.done(session, data("/a", "1"));

        assertThat(zookeeper.error(session, new TreeOperation.SetData("/a", null, 0)))
                .isEqualTo(ZooKeeperError.BAD_VERSION);
        assertThat(zookeeper.error(session, new TreeOperation.CheckVersion("/a", 0)))
                .isEqualTo(ZooKeeperError.BAD_VERSION);
        assertThat(zookeeper.error(session, new TreeOperation.Delete("/a", 0))).isEqualTo(ZooKeeperError.BAD_VERSION);
        assertThat(zookeeper.error(session, new TreeOperation.SetAcl("/a", OPEN, 1)))
                .isEqualTo(ZooKeeperError.BAD_VERSION);
        zookeeper.done(session, new TreeOperation.SetAcl("/a", OPEN, 0));
        assertThat(zookeeper.stat("/a").aversion()).isEqualTo(1);
        assertThat(zookeeper.stat("/a").mzxid()).isLessThan(zookeeper.tree().zxid());
        zookeeper.done(session, new TreeOperation.Delete("/a", 1));
    }

    @Test
    void theVersionAfterAnOverflowSkipsMinusOne() {
        var imported =
                new ZooKeeperRequest.ImportedNode("/a", null, OPEN, NodeKind.PERSISTENT, 0, 1, 1, 0, 0, -2, 0, 0, 1);
        zookeeper.send(new ZooKeeperRequest.ImportNodes(List.of(imported)));

        assertThat(zookeeper.done(session, data("/a", "x")).stat().version()).isZero();
    }

    @Test
    void aNodeWithChildrenIsNotDeleted() {
        zookeeper.create(session, "/a");
        zookeeper.create(session, "/a/b");

        assertThat(zookeeper.error(session, delete("/a"))).isEqualTo(ZooKeeperError.NOT_EMPTY);
        assertThat(zookeeper.error(session, delete("/b"))).isEqualTo(ZooKeeperError.NO_NODE);
        assertThat(zookeeper.error(session, delete("/a/"))).isEqualTo(ZooKeeperError.NO_NODE);
    }

    @Test
    void aTransactionTakesEffectAsAWhole() {
        var response =
                zookeeper.write(session, node("/a"), sequential("/a/"), data("/a", "x"), node("/tmp"), delete("/tmp"));

        assertThat(((ZooKeeperResponse.Done) response).results())
                .extracting(ZooKeeperResponse.OperationResult::path)
                .containsExactly("/a", "/a/0000000000", "/a", "/tmp", "/tmp");
        assertThat(zookeeper.tree().children("/")).containsExactly("a", "zookeeper");
        assertThat(zookeeper.lastEvents())
                .isEqualTo(new TreeEvents(
                        ((ZooKeeperResponse.Done) response).zxid(),
                        List.of(
                                new TreeEvent(TreeEvent.Type.CREATED, "/a"),
                                new TreeEvent(TreeEvent.Type.CREATED, "/a/0000000000"),
                                new TreeEvent(TreeEvent.Type.DATA_CHANGED, "/a"),
                                new TreeEvent(TreeEvent.Type.CREATED, "/tmp"),
                                new TreeEvent(TreeEvent.Type.DELETED, "/tmp"))));
    }

    @Test
    void aFailedTransactionChangesNothing() {
        zookeeper.create(session, "/a");
        long revision = zookeeper.store.revision();

        var response = zookeeper.write(
                session, node("/b", NodeKind.EPHEMERAL), delete("/a"), new TreeOperation.CheckVersion("/a", 0));

        assertThat(response).isEqualTo(new ZooKeeperResponse.Failed(ZooKeeperError.NO_NODE, 2));
        assertThat(zookeeper.store.revision()).isEqualTo(revision);
        assertThat(zookeeper.tree().children("/")).containsExactly("a", "zookeeper");
        assertThat(zookeeper.tree().ephemerals(session.session())).isEmpty();
    }

    @Test
    void aTransactionOfChecksMakesNoRevision() {
        zookeeper.create(session, "/a");
        long revision = zookeeper.store.revision();
        var check = new TreeOperation.CheckVersion("/a", 0);

        var response = (ZooKeeperResponse.Done) zookeeper.write(session, check, check);

        assertThat(response.zxid()).isEqualTo(zookeeper.tree().zxid());
        assertThat(zookeeper.store.revision()).isEqualTo(revision);
    }

    @Test
    void ephemeralNodesEndWithTheirSessionInOneRevision() {
        var other = zookeeper.open();
        zookeeper.create(session, "/a");
        zookeeper.done(other, node("/a/1", NodeKind.EPHEMERAL));
        zookeeper.done(other, node("/a/2", NodeKind.EPHEMERAL));
        zookeeper.done(other, data("/a/2", "still ephemeral"));
        zookeeper.done(session, node("/a/3", NodeKind.EPHEMERAL));
        assertThat(zookeeper.tree().ephemerals(other.session())).containsExactly("/a/1", "/a/2");
        long revision = zookeeper.store.revision();

        zookeeper.expire(other);

        assertThat(zookeeper.store.revision()).isEqualTo(revision + 1);
        assertThat(zookeeper.tree().children("/a")).containsExactly("3");
        assertThat(zookeeper.stat("/a").pzxid()).isEqualTo(zookeeper.tree().zxid());
        assertThat(zookeeper.stat("/a").cversion()).isEqualTo(5);
        assertThat(zookeeper.lastEvents().events())
                .containsExactly(
                        new TreeEvent(TreeEvent.Type.DELETED, "/a/1"), new TreeEvent(TreeEvent.Type.DELETED, "/a/2"));
        assertThat(zookeeper.error(other, node("/b"))).isEqualTo(ZooKeeperError.SESSION_EXPIRED);
        assertThat(zookeeper.tree().session(other.session())).isNull();
    }

    @Test
    void closingASessionDeletesItsEphemeralNodes() {
        zookeeper.done(session, node("/e", NodeKind.EPHEMERAL));

        assertThat(zookeeper.send(new ZooKeeperRequest.CloseSession(session)))
                .isEqualTo(new ZooKeeperResponse.Done(zookeeper.tree().zxid(), List.of()));

        assertThat(zookeeper.tree().find("/e")).isNull();
        assertThat(zookeeper.tree().sessions()).isEmpty();
        assertThat(zookeeper.store.leaseCount()).isZero();
    }

    /// The last requests of a client may not have renewed the lease. ZooKeeper ends a session up to a
    /// tick of 2 s late, whatever its timeout is.
    @Test
    void theLeaseOfASessionIsOneTickLongerThanItsTimeout() {
        assertThat(zookeeper.store.lease(session.session()).ttl()).isEqualTo(Duration.ofSeconds(12));
    }

    /// Each new ACL writes the node again, with its data.
    @Test
    void aShortTransactionCannotWriteManyLargeNodes() {
        zookeeper.done(session, data("/", "x".repeat(1_000_000)));
        var operations = new TreeOperation[10_000];
        Arrays.fill(operations, new TreeOperation.SetAcl("/", OPEN, TreeOperation.ANY_VERSION));

        assertThat(zookeeper.error(session, operations)).isEqualTo(ZooKeeperError.BAD_ARGUMENTS);

        assertThat(zookeeper.stat("/").aversion()).isZero();
    }

    @Test
    void onlyTheLastConnectionOfASessionIsServed() {
        var wrong = new ZooKeeperRequest.AttachSession(session.session(), Bytes.utf8("x"), "client:2");
        assertThat(zookeeper.send(wrong)).isEqualTo(new ZooKeeperResponse.Failed(ZooKeeperError.SESSION_EXPIRED, 0));
        assertThat(zookeeper.create(session, "/a")).isEqualTo("/a");

        var moved = ((ZooKeeperResponse.Attached)
                        zookeeper.send(new ZooKeeperRequest.AttachSession(session.session(), PASSWORD, "client:2")))
                .session();

        assertThat(zookeeper.error(session, node("/b"))).isEqualTo(ZooKeeperError.SESSION_MOVED);
        assertThat(zookeeper.create(moved, "/b")).isEqualTo("/b");
        assertThat(zookeeper.tree().sessions()).containsExactly(new ZooKeeperSession(moved, 10_000, "client:2"));
    }

    @Test
    void anEmptyContainerIsDueOnceItHadAChild() {
        zookeeper.done(session, node("/c", NodeKind.CONTAINER));
        assertThat(zookeeper.tree().dueNodes(9_000, 10)).isEmpty();
        zookeeper.create(session, "/c/1");
        assertThat(zookeeper.tree().dueNodes(9_000, 10)).isEmpty();
        zookeeper.done(session, delete("/c/1"));
        assertThat(zookeeper.tree().dueNodes(9_000, 10)).containsExactly("/c");

        zookeeper.create(session, "/c/2");
        zookeeper.timeMillis = 9_000;
        zookeeper.send(new ZooKeeperRequest.DeleteDue());
        assertThat(zookeeper.find("/c").kind()).isEqualTo(NodeKind.CONTAINER);

        zookeeper.done(session, delete("/c/2"));
        zookeeper.timeMillis = 9_000;
        zookeeper.send(new ZooKeeperRequest.DeleteDue());
        assertThat(zookeeper.tree().find("/c")).isNull();
        assertThat(zookeeper.lastEvents().events()).containsExactly(new TreeEvent(TreeEvent.Type.DELETED, "/c"));
    }

    @Test
    void aNodeWithATtlIsDueAfterItsLastChange() {
        zookeeper.done(session, withTtl("/t", 500));
        assertThat(zookeeper.tree().dueNodes(1_500, 10)).isEmpty();
        assertThat(zookeeper.tree().dueNodes(1_501, 10)).containsExactly("/t");
        zookeeper.timeMillis = 2_000;
        zookeeper.done(session, data("/t", "x"));
        zookeeper.timeMillis = 2_500;
        zookeeper.send(new ZooKeeperRequest.DeleteDue());
        assertThat(zookeeper.stat("/t").ephemeralOwner()).isZero();

        zookeeper.create(session, "/t/child");
        assertThat(zookeeper.tree().dueNodes(9_000, 10)).isEmpty();
        zookeeper.done(session, delete("/t/child"));
        zookeeper.timeMillis = 2_501;
        zookeeper.send(new ZooKeeperRequest.DeleteDue());
        assertThat(zookeeper.tree().find("/t")).isNull();
    }

    @Test
    void theNamesOfNodesAreTheirPaths() {
        zookeeper.done(session, node("/e", NodeKind.EPHEMERAL));
        var write = new ZooKeeperRequest.Write(
                session,
                List.of(),
                true,
                List.of(node("/a"), sequential("/q/n-"), new TreeOperation.CheckVersion("/b", 0)));

        assertThat(zookeeper.module.permissions(write.command(), zookeeper.store.keys(ZooKeeperModule.NUMBER)))
                .containsExactly(
                        new RangePermission(Access.WRITE, KeyRange.single(Bytes.utf8("/a"))),
                        new RangePermission(Access.WRITE, KeyRange.prefix(Bytes.utf8("/q/n-"))),
                        new RangePermission(Access.READ, KeyRange.single(Bytes.utf8("/b"))));
        assertThat(zookeeper.module.permissions(
                        new ZooKeeperRequest.CloseSession(session).command(),
                        zookeeper.store.keys(ZooKeeperModule.NUMBER)))
                .isEmpty();
        assertThat(zookeeper.module.permissions(
                        new ZooKeeperRequest.BeginImport(0, "").command(),
                        zookeeper.store.keys(ZooKeeperModule.NUMBER)))
                .containsExactly(new RangePermission(Access.WRITE, KeyRange.prefix(Bytes.utf8("/"))));
        assertThat(zookeeper.module.namesOf(session.session(), zookeeper.store.keys(ZooKeeperModule.NUMBER)))
                .containsExactly(Bytes.utf8("/e"));
    }

    /// A batch has one revision, and a watch of it must still receive all events.
    @Test
    void eventsOfABatchAreMerged() {
        var other = zookeeper.open();
        zookeeper.done(other, node("/e", NodeKind.EPHEMERAL));
        var request = new ZooKeeperRequest.Write(session, List.of(), false, List.of(node("/a")));

        zookeeper.apply(new Command.Batch(List.of(request.command(), TreeFixture.LeaseEnder.end(other.session()))));
        zookeeper.store.publish();

        assertThat(zookeeper.lastEvents().events())
                .containsExactly(
                        new TreeEvent(TreeEvent.Type.CREATED, "/a"), new TreeEvent(TreeEvent.Type.DELETED, "/e"));
    }

    @Test
    void dataCanGrowBeyondTheRowOfTheirNodeAndShrinkAgain() {
        zookeeper.done(session, node("/e", NodeKind.EPHEMERAL));
        for (int length : List.of(2_048, 2_049, 0, 100_000)) {
            zookeeper.done(session, data("/e", "x".repeat(length)));
            zookeeper.done(session, new TreeOperation.SetAcl("/e", OPEN, TreeOperation.ANY_VERSION));
            assertThat(zookeeper.find("/e").data()).isEqualTo(Bytes.utf8("x".repeat(length)));
            assertThat(zookeeper.stat("/e").dataLength()).isEqualTo(length);
            zookeeper.checkInvariants();
        }
        zookeeper.expire(session);
        zookeeper.checkInvariants();
    }

    @Test
    @Tag("extended")
    void aLargeParentStaysFast() {
        zookeeper.create(session, "/p");
        for (int i = 0; i < 1_000; i++) {
            var operations = new TreeOperation[100];
            Arrays.setAll(operations, _ -> sequential("/p/n"));
            zookeeper.write(session, operations);
        }

        assertThat(zookeeper.stat("/p").childCount()).isEqualTo(100_000);
        assertThat(zookeeper.tree().children("/p")).hasSize(100_000).endsWith("n0000099999");
        assertThat(zookeeper.tree().descendantCount("/")).isEqualTo(100_004);
        assertThat(zookeeper.create(session, "/p/x")).isEqualTo("/p/x");
    }
}
