package io.althing.feature.zookeeper.state;

import static io.althing.feature.zookeeper.state.TreeFixture.data;
import static io.althing.feature.zookeeper.state.TreeFixture.delete;
import static io.althing.feature.zookeeper.state.TreeFixture.node;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// With the nodes that `setquota` of ZooKeeper's command line creates.
class QuotasTest {
    private final TreeFixture zookeeper = new TreeFixture();
    private final SessionAttachment session = zookeeper.open();

    @AfterEach
    void invariantsHold() {
        zookeeper.checkInvariants();
    }

    private void setQuota(String path, String limits) {
        zookeeper.create(session, "/zookeeper/quota" + path);
        zookeeper.create(session, "/zookeeper/quota" + path + "/zookeeper_limits");
        zookeeper.done(session, data("/zookeeper/quota" + path + "/zookeeper_limits", limits));
        zookeeper.create(session, "/zookeeper/quota" + path + "/zookeeper_stats");
    }

    private String stats(String path) {
        return ""
                + zookeeper.find("/zookeeper/quota" + path + "/zookeeper_stats").data();
    }

    @Test
    void statsBeginWithWhatExistsAndFollowEachChange() {
        zookeeper.create(session, "/a");
        zookeeper.create(session, "/a/b");
        zookeeper.create(session, "/a/b/c");
        zookeeper.create(session, "/ab");
        zookeeper.done(session, data("/a/b/c", "12345"));
        setQuota("/a", "count=2,bytes=1");
        assertThat(stats("/a")).isEqualTo("count=3,bytes=5");

        zookeeper.done(session, node("/a/e", NodeKind.EPHEMERAL));
        zookeeper.done(session, data("/a/e", "123"));
        zookeeper.done(session, data("/a/b/c", "1"));
        zookeeper.done(session, data("/ab", "1"));
        assertThat(stats("/a")).isEqualTo("count=4,bytes=4");

        var other = zookeeper.open();
        zookeeper.expire(session);
        zookeeper.done(other, delete("/a/b/c"));
        assertThat(stats("/a")).isEqualTo("count=2,bytes=0");
        assertThat(zookeeper.stat("/zookeeper/quota/a/zookeeper_stats").version())
                .isZero();
    }

    @Test
    void aSessionThatOwnsTheStatsOfItsOwnNodesExpires() {
        zookeeper.create(session, "/a");
        zookeeper.create(session, "/zookeeper/quota/a");
        zookeeper.create(session, "/zookeeper/quota/a/zookeeper_limits");
        zookeeper.done(session, node("/zookeeper/quota/a/zookeeper_stats", NodeKind.EPHEMERAL));
        zookeeper.done(session, node("/a/e", NodeKind.EPHEMERAL));

        zookeeper.expire(session);

        assertThat(zookeeper.tree().find("/a/e")).isNull();
        assertThat(zookeeper.tree().find("/zookeeper/quota/a/zookeeper_stats")).isNull();
    }

    @Test
    void onlyHardLimitsRefuseChanges() {
        setQuota("/a", "count=1,bytes=1=;byteHardLimit=4;countHardLimit=3");
        zookeeper.create(session, "/a");
        zookeeper.create(session, "/a/b");
        zookeeper.create(session, "/a/c");

        assertThat(zookeeper.error(session, node("/a/d"))).isEqualTo(ZooKeeperError.QUOTA_EXCEEDED);
        assertThat(zookeeper.error(session, data("/a/b", "12345"))).isEqualTo(ZooKeeperError.QUOTA_EXCEEDED);
        zookeeper.done(session, data("/a/b", "1234"));
        zookeeper.done(session, delete("/a/c"));
        zookeeper.create(session, "/a/d");
        assertThat(stats("/a")).isEqualTo("count=3,bytes=4");
    }

    @Test
    void theNearestQuotaApplies() {
        setQuota("/a", "countHardLimit=2");
        setQuota("/a/b", "countHardLimit=2");
        zookeeper.create(session, "/a");
        zookeeper.create(session, "/a/b");
        zookeeper.create(session, "/a/b/c");

        assertThat(zookeeper.error(session, node("/a/b/d"))).isEqualTo(ZooKeeperError.QUOTA_EXCEEDED);
        assertThat(stats("/a")).isEqualTo("count=1,bytes=0");
        assertThat(stats("/a/b")).isEqualTo("count=2,bytes=0");
    }

    @Test
    void textThatIsNoLimitLimitsNothing() {
        setQuota("/a", "=,;countHardLimit;byteHardLimit=x=1;countHardLimit=99999999999999999999");
        zookeeper.create(session, "/a");
        zookeeper.done(session, data("/zookeeper/quota/a/zookeeper_stats", null));
        zookeeper.done(session, data("/a", "1"));
        zookeeper.done(session, delete("/zookeeper/quota/a/zookeeper_stats"));
        zookeeper.done(session, data("/a", "12"));

        assertThat(zookeeper.stat("/a").dataLength()).isEqualTo(2);
    }
}
