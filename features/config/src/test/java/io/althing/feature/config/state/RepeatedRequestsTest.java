package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigFixture.ORDERS;
import static io.althing.feature.config.state.ConfigFixture.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import org.junit.jupiter.api.Test;

class RepeatedRequestsTest {
    private final ConfigFixture config = new ConfigFixture();

    @Test
    void aRepeatedRequestDoesNotReplaceAReleaseThatCameInBetween() {
        var first = config.send(7, publish(ORDERS, "a=1"));
        config.done(publish(ORDERS, "a=2"));
        assertThat(config.send(7, publish(ORDERS, "a=1"))).isEqualTo(first);
        assertThat(config.text(ORDERS)).isEqualTo("a=2");
        config.send(8, publish(ORDERS, "a=1"));
        assertThat(config.text(ORDERS)).isEqualTo("a=1");
    }

    @Test
    void aRefusedRequestCanBeSentAgain() {
        var draft = new ConfigOperation.DeleteDraft(ORDERS, ConfigOperation.ANY);
        assertThat(config.send(7, draft).isRefusal()).isTrue();
        config.done(ConfigFixture.save(ORDERS, "a=1", 0));
        assertThat(config.send(7, draft).isRefusal()).isFalse();
        assertThat(config.reader().draft(ORDERS)).isNull();
    }

    @Test
    void requestsAreRememberedForADayHoweverManyFollow() {
        var beforeUpgrade = config.send(1, publish(ORDERS, "a=old"));
        config.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        var first = config.send(0x100, publish(ORDERS, "a=0"));
        config.nowMillis += 86_399_999;
        for (int i = 1; i <= AppliedRequests.REMEMBERED; i++) {
            config.send(0x100 + (i << 9), publish(ORDERS, "a=" + i));
        }
        assertThat(config.send(1, publish(ORDERS, "a=old"))).isEqualTo(beforeUpgrade);
        assertThat(config.send(0x100, publish(ORDERS, "a=0"))).isEqualTo(first);
        assertThat(config.text(ORDERS)).isEqualTo("a=64");
        config.nowMillis += 2;
        config.send(2, publish(ORDERS, "a=later"));
        assertThat(config.reader().appliedRevision(null, 1)).isZero();
        assertThat(config.reader().appliedRevision(null, 0x100)).isZero();
    }

    @Test
    void theLastRequestsAreRemembered() {
        var first = config.send(0x100, publish(ORDERS, "a=0"));
        for (int i = 1; i < AppliedRequests.REMEMBERED; i++) {
            config.send(0x100 + (i << 9), publish(ORDERS, "a=" + i));
        }
        assertThat(config.send(0x100, publish(ORDERS, "a=0"))).isEqualTo(first);
        config.send(0x100 + (AppliedRequests.REMEMBERED << 9), publish(ORDERS, "a=64"));
        assertThat(config.reader().appliedRevision(null, 0x100)).isZero();
    }
}
