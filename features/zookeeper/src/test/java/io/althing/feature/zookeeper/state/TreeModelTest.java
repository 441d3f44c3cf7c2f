package io.althing.feature.zookeeper.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random requests of several sessions to the state machine and to [TreeModel].
class TreeModelTest {
    private static final int REQUESTS = 40_000;
    private static final String[] NAMES = {"/a", "/b", "/c"};
    private static final NodeKind[] KINDS = NodeKind.values();
    private static final List<Identity> USERS = List.of(
            TreeFixture.ADDRESS,
            new Identity("digest", "ann:1"),
            new Identity("digest", "bob:2"),
            new Identity("super", ""));
    private static final List<List<AclEntry>> ACLS = List.of(
            TreeFixture.OPEN,
            TreeFixture.OPEN,
            TreeFixture.OPEN,
            TreeFixture.OPEN,
            List.of(),
            List.of(new AclEntry(AclEntry.ALL, "digest", "ann:1")),
            List.of(new AclEntry(AclEntry.ALL, "auth", "")),
            List.of(new AclEntry(AclEntry.ALL & ~AclEntry.DELETE & ~AclEntry.WRITE, "world", "anyone")));

    private final Random random = new Random(11);
    private final TreeFixture zookeeper = new TreeFixture();
    private final TreeModel model = new TreeModel();
    private final List<SessionAttachment> sessions = new ArrayList<>();

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private String path() {
        var path = new StringBuilder();
        for (int depth = random.nextInt(3); depth >= 0; depth--) {
            path.append(NAMES[random.nextInt(NAMES.length)]);
        }
        return path.toString();
    }

    /// Half of the time a node that exists, so that more requests succeed.
    private String existing() {
        return random.nextBoolean() ? path() : any(List.copyOf(model.nodes.keySet()));
    }

    private int version() {
        return random.nextInt(4) == 0 ? random.nextInt(3) : TreeOperation.ANY_VERSION;
    }

    private Bytes data() {
        int length = random.nextInt(10) - 1;
        return length < 0 ? null : Bytes.wrap(new byte[length]);
    }

    private TreeOperation operation() {
        return switch (random.nextInt(10)) {
            case 0, 1, 2, 3 -> {
                var kind = KINDS[random.nextInt(KINDS.length)];
                long ttlMillis = kind == NodeKind.TTL ? 1 + random.nextInt(3_000) : 0;
                yield new TreeOperation.Create(path(), data(), any(ACLS), kind, random.nextInt(5) == 0, ttlMillis);
            }
            case 4, 5, 6 -> new TreeOperation.Delete(existing(), version());
            case 7 -> new TreeOperation.SetData(existing(), data(), version());
            case 8 -> new TreeOperation.SetAcl(existing(), any(ACLS), version());
            default -> new TreeOperation.CheckVersion(existing(), version());
        };
    }

    @Test
    @Tag("extended")
    void theTreeIsTheSameAsThatOfTheModel() {
        setQuota();
        int failures = 0;
        for (int i = 0; i < REQUESTS; i++) {
            zookeeper.timeMillis += random.nextInt(100);
            int kind = random.nextInt(40);
            if (kind == 0 || sessions.isEmpty()) {
                var session = zookeeper.open();
                sessions.add(session);
                model.sessions.add(session.session());
            } else if (kind == 1) {
                endSession();
            } else if (kind == 2) {
                deleteDue();
            } else {
                failures += write() ? 0 : 1;
            }
            if (i % 200 == 0) {
                compare();
            }
        }
        assertThat(failures).isBetween(REQUESTS / 10, REQUESTS * 9 / 10);
    }

    private void setQuota() {
        var admin = zookeeper.open();
        zookeeper.create(admin, "/zookeeper/quota/a");
        var limits = Bytes.utf8("count=-1,bytes=-1=;byteHardLimit=40;countHardLimit=8");
        zookeeper.done(
                admin,
                new TreeOperation.Create(
                        "/zookeeper/quota/a/zookeeper_limits",
                        limits,
                        TreeFixture.OPEN,
                        NodeKind.PERSISTENT,
                        false,
                        0));
        zookeeper.create(admin, "/zookeeper/quota/a/zookeeper_stats");
        model.countLimit = 8;
        model.bytesLimit = 40;
    }

    private void endSession() {
        var session = sessions.remove(random.nextInt(sessions.size()));
        if (random.nextBoolean()) {
            zookeeper.expire(session);
        } else {
            zookeeper.send(new ZooKeeperRequest.CloseSession(session));
        }
        model.end(session.session(), zookeeper.store.revision());
    }

    private void deleteDue() {
        var due = zookeeper.tree().dueNodes(zookeeper.timeMillis, 100);
        assertThat(due).containsExactlyInAnyOrderElementsOf(model.due(zookeeper.timeMillis));
        zookeeper.send(new ZooKeeperRequest.DeleteDue());
        for (String path : due) {
            model.remove(path, zookeeper.store.revision());
        }
    }

    /// Returns whether the request succeeded.
    private boolean write() {
        var operations = new ArrayList<TreeOperation>();
        for (int count = random.nextInt(4) == 0 ? 4 : 1; count > 0; count--) {
            operations.add(operation());
        }
        var request = new ZooKeeperRequest.Write(
                any(sessions), List.of(TreeFixture.ADDRESS, any(USERS)), operations.size() > 1, operations);
        long nextRevision = zookeeper.store.revision() + 1;
        var response = zookeeper.send(request);
        try {
            var paths = model.apply(request, zookeeper.timeMillis, nextRevision);
            assertThat(response).as("%s", request).isInstanceOf(ZooKeeperResponse.Done.class);
            var results = ((ZooKeeperResponse.Done) response).results();
            assertThat(results)
                    .extracting(ZooKeeperResponse.OperationResult::path)
                    .isEqualTo(paths);
            var last = results.getLast();
            if (last.stat() != null) {
                assertThat(last.stat()).as("%s", request).isEqualTo(model.stat(last.path()));
            }
            return true;
        } catch (TreeModel.Failure e) {
            assertThat(response)
                    .as("%s", request)
                    .isInstanceOfSatisfying(
                            ZooKeeperResponse.Failed.class,
                            failed -> assertThat(failed.error()).isEqualTo(e.error));
            return false;
        }
    }

    private void compare() {
        var tree = zookeeper.tree();
        model.nodes.forEach((path, node) -> {
            var znode = zookeeper.find(path);
            assertThat(znode)
                    .as(path)
                    .isEqualTo(new Znode(node.data, node.acl, node.kind, node.ttlMillis, model.stat(path)));
            var names = new ArrayList<>(tree.children(path));
            names.remove("zookeeper");
            assertThat(names).containsExactlyElementsOf(model.children(path));
            assertThat(tree.descendantCount(path))
                    .isEqualTo(
                            path.equals("/")
                                    ? model.nodes.size() - 1 + 6
                                    : model.below(path).size() - 1);
        });
        assertThat(sessions).hasSameSizeAs(model.sessions);
        for (SessionAttachment session : sessions) {
            assertThat(tree.ephemerals(session.session())).isEqualTo(model.ephemerals(session.session()));
        }
        assertThat(zookeeper.find("/zookeeper/quota/a/zookeeper_stats").data())
                .isEqualTo(Bytes.utf8("count=" + model.below("/a").size() + ",bytes=" + model.bytesBelow("/a")));
        zookeeper.checkInvariants();
    }
}
