package io.althing.protocol.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.redis.state.data.RedisTables;
import io.althing.platform.CompetingTeams;
import io.althing.platform.SoloServer;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.ScopeHandler;
import io.althing.platform.usage.ClientMeter;
import io.althing.protocol.redis.channel.ChannelHub;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QueuedMessagesTest {

    @Test
    void onlyTheTeamWhoseMessagesFillTheQueueLosesASubscriber() {
        try (var server = new SoloServer();
                var environment = new RedisEnvironment(server.context, List.of(), Map.of())) {
            CompetingTeams.addTo(server.member);

            EmbeddedChannel shop = queue(environment, CompetingTeams.SHOP, ChannelSubscriptions.ALL_QUEUED_MAX);
            assertThat(shop.isOpen()).isTrue();
            assertThat(queue(environment, CompetingTeams.SHOP, 1_000).isOpen()).isFalse();
            assertThat(queue(environment, CompetingTeams.BANK, 1_000).isOpen()).isTrue();

            shop.runPendingTasks();
            assertThat(environment.queuedMessages.heldBy("shop:team")).isZero();
        }
    }

    /// Passes messages to a new connection whose event loop does not run.
    private static EmbeddedChannel queue(RedisEnvironment environment, Caller caller, int messages) {
        var channel = new EmbeddedChannel();
        ScopeHandler.ofConnection(channel, "connection", _ -> {});
        RedisSession session = new RedisConnection(
                        environment,
                        new ClientConnection("127.0.0.1", new CertificateUser("", 0), ClientMeter.NONE),
                        channel)
                .session;
        session.login = caller;
        Bytes name = Bytes.utf8("news");
        for (int i = 0; i < messages; i++) {
            session.subscriptions.receive(
                    new ChannelHub.Interest(false, name), new RedisTables.Published(name, name), 1);
        }
        return channel;
    }
}
