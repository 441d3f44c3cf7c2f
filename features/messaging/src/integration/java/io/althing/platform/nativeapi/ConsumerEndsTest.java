package io.althing.platform.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.ConsumeRequest;
import io.althing.api.v1.ConsumeResponse;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.ReceivedMessage;
import io.althing.client.Althing;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.store.cluster.FeatureLevel;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What a stream of the native API sees after a consumer, a member or a group has ended. The streams
/// use no SDK, so they also stand for those of earlier versions.
@Timeout(60)
class ConsumerEndsTest {
    private static TestCluster cluster;
    private static Althing client;
    private static final List<ManagedChannel> CHANNELS = new ArrayList<>();

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(3);
        client = cluster.connect();
        for (int i = 0; i < cluster.size(); i++) {
            var store = cluster.member(i).store();
            Polling.await("the newest feature level", () -> store.membership().featureLevel() == FeatureLevel.NEWEST);
        }
    }

    @AfterAll
    static void stop() {
        CHANNELS.forEach(ManagedChannel::shutdownNow);
        client.close();
        cluster.close();
    }

    private static void publishTwo(String topic) {
        client.messagingAdmin().create(TopicSettings.of(topic)).await();
        client.topic(topic).publish(NewMessage.of("a"), NewMessage.of("b")).await();
    }

    /// Opens a stream for the group that has the name of the topic.
    private static BlockingClientCall<ConsumeRequest, ConsumeResponse> consume(
            int member, String topic, long groupRevision) throws Exception {
        var channel = Grpc.newChannelBuilder(
                        cluster.endpoint(member).getAuthority(), InsecureChannelCredentials.create())
                .build();
        CHANNELS.add(channel);
        var stream = MessagingGrpc.newBlockingV2Stub(channel).consume();
        stream.write(ConsumeRequest.newBuilder()
                .setTopic(topic)
                .setGroup(topic)
                .setGroupRevision(groupRevision)
                .setMoreMessages(10)
                .setMoreBytes(1 << 20)
                .build());
        return stream;
    }

    private static ConsumeResponse next(BlockingClientCall<ConsumeRequest, ConsumeResponse> stream) throws Exception {
        while (true) {
            var response = Objects.requireNonNull(stream.read());
            if (response.getMessagesCount() > 0) {
                return response;
            }
        }
    }

    private static void assertEndsWithItsGroup(BlockingClientCall<ConsumeRequest, ConsumeResponse> stream) {
        assertThatThrownBy(() -> next(stream))
                .isInstanceOf(StatusException.class)
                .hasMessageContainingAll("NOT_FOUND", "was deleted while it was in use");
    }

    @Test
    void theMessagesOfACrashedConsumerComeAgainOneByOne() throws Exception {
        publishTwo("crash");
        var crashing = consume(cluster.leader(), "crash", 0);
        assertThat(next(crashing).getIsIsolated()).isFalse();
        crashing.cancel("crashed", null);

        var again = next(consume(cluster.leader(), "crash", 0));

        assertThat(again.getIsIsolated()).isTrue();
        assertThat(again.getMessagesList()).map(ReceivedMessage::getAttempt).containsExactly(1);
    }

    @Test
    void aMemberThatStopsCostsTheMessagesOfItsConsumersNothing() throws Exception {
        publishTwo("stop");
        int follower = (cluster.leader() + 1) % cluster.size();
        next(consume(follower, "stop", 0));
        cluster.stop(follower);

        var again = next(consume(cluster.leader(), "stop", 0));

        assertThat(again.getMessagesList()).map(ReceivedMessage::getAttempt).containsExactly(1, 1);
    }

    @Test
    void aConsumerNeitherCreatesItsDeletedGroupNorJoinsItsSuccessor() throws Exception {
        publishTwo("delete");
        var running = consume(cluster.leader(), "delete", 0);
        long joined = next(running).getGroupRevision();

        client.messagingAdmin().deleteGroup("delete").await();

        assertEndsWithItsGroup(running);
        assertEndsWithItsGroup(consume(cluster.leader(), "delete", 0));
        client.messagingAdmin().create(GroupSettings.of("delete")).await();
        assertEndsWithItsGroup(consume(cluster.leader(), "delete", joined));
        assertThat(next(consume(cluster.leader(), "delete", 0)).getGroupRevision())
                .isGreaterThan(joined);
    }
}
