package io.althing.compatibility.rocketmq;

import apache.rocketmq.v2.MessageType;
import io.althing.compatibility.rocketmq.GrpcSteps.Scenario;
import io.althing.compatibility.rocketmq.GrpcSteps.Step;
import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.platform.differential.ListedDifferences;
import io.althing.testkit.peer.MavenClassPath;
import io.althing.testkit.peer.PeerServers;
import io.althing.testkit.peer.RocketMqServers;
import io.althing.testkit.process.Polling;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.apache.rocketmq.shaded.io.grpc.ManagedChannel;
import org.apache.rocketmq.shaded.io.grpc.ManagedChannelBuilder;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Sends generated requests of the gRPC API to RocketMQ 5 with its proxy and to a member, and
/// compares every field of each response.
@Tag("thorough")
class GrpcDifferentialTest {
    /// A scenario mostly waits for its message, so many run at once.
    private static final int CONCURRENT_SCENARIOS = 50;

    private static final String BROKER_SETTINGS = """
            brokerName=althing
            autoCreateTopicEnable=false
            enablePropertyFilter=true
            mappedFileSizeCommitLog=67108864
            mappedFileSizeConsumeQueue=20000
            maxHashSlotNum=10000
            maxIndexNum=1000000
            diskMaxUsedSpaceRatio=95
            brokerFastFailureEnable=false
            osPageCacheBusyTimeOutMills=60000
            """;

    /// A server, with a classic client that creates its topics.
    private record Server(ManagedChannel channel, DefaultMQAdminExt admin, String broker) implements AutoCloseable {
        static Server connect(String endpoint, String nameServer) throws Exception {
            var admin = new DefaultMQAdminExt(ClassicSession.TIMEOUT_MILLIS);
            admin.setNamesrvAddr(nameServer);
            admin.setInstanceName(nameServer);
            admin.start();
            Polling.await("the broker has registered", () -> brokerOf(admin) != null);
            var channel =
                    ManagedChannelBuilder.forTarget(endpoint).usePlaintext().build();
            return new Server(channel, admin, brokerOf(admin));
        }

        private static String brokerOf(DefaultMQAdminExt admin) {
            try {
                return admin.examineBrokerClusterInfo().getBrokerAddrTable().values().stream()
                        .map(broker -> broker.selectBrokerAddr())
                        .findFirst()
                        .orElse(null);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }

        void createTopicAndGroup(String name, MessageType type) throws Exception {
            var topic = new TopicConfig(name, 1, 1, 6);
            topic.setAttributes(Map.of("+message.type", type.name()));
            admin.createAndUpdateTopicConfig(broker, topic);
            var group = new SubscriptionGroupConfig();
            group.setGroupName(name);
            admin.createAndUpdateSubscriptionGroupConfig(broker, group);
            Polling.await("the route of " + name, () -> hasRoute(name));
        }

        private boolean hasRoute(String topic) {
            try {
                return admin.examineTopicRouteInfo(topic) != null;
            } catch (MQClientException _) {
                return false;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void close() {
            channel.shutdownNow();
            admin.shutdown();
        }
    }

    private final AtomicInteger runs = new AtomicInteger();

    @Test
    @Timeout(1_800)
    void requestsGetTheResponsesOfRocketMq(@TempDir Path folder) throws Exception {
        var options = new ArrayList<>(LoopbackAgent.jvmOptions(folder));
        options.addAll(List.of("-Xmx768m", "-XX:TieredStopAtLevel=1"));
        var release = new RocketMqServers(MavenClassPath.of("rocketmq"), BROKER_SETTINGS, options);
        try (var member = new RocketMqCluster(1, false);
                PeerServers real = release.startWithProxy(folder, "unused", "unused");
                var original = Server.connect(
                        real.endpoints().getLast(), real.endpoints().getFirst());
                var ours = Server.connect(member.endpoints(), member.nameServers())) {
            Differential.inBatches(GrpcSteps::generate, CONCURRENT_SCENARIOS, all -> compareAll(all, original, ours))
                    .allowing(ListedDifferences.read(getClass(), "/intended-grpc-differences.txt"))
                    .check(300);
        }
    }

    private List<List<Difference>> compareAll(List<Scenario> scenarios, Server original, Server ours) throws Exception {
        try (var threads = Executors.newCachedThreadPool()) {
            List<Future<List<Difference>>> running = new ArrayList<>();
            for (Scenario scenario : scenarios) {
                String name = "run" + runs.incrementAndGet();
                running.add(threads.submit(() -> {
                    original.createTopicAndGroup(name, scenario.type());
                    ours.createTopicAndGroup(name, scenario.type());
                    return compare(scenario, name, original, ours);
                }));
            }
            List<List<Difference>> all = new ArrayList<>();
            for (var each : running) {
                all.add(each.get());
            }
            return all;
        }
    }

    /// Stops after a request that has failed or has delivered nothing, because the later requests
    /// need its result. The subject of a difference ends with the request that has the boundary.
    private static List<Difference> compare(Scenario scenario, String name, Server original, Server ours)
            throws Exception {
        long now = Instant.now().getEpochSecond();
        List<Difference> found = new ArrayList<>();
        String boundary = "";
        try (var left = new GrpcSession(original.channel, name, now);
                var right = new GrpcSession(ours.channel, name, now)) {
            for (Step step : scenario.steps()) {
                boundary = step.change().isEmpty() ? boundary : " with " + step;
                String subject = step.method() + " " + scenario.type() + boundary;
                Map<String, Object> expected = left.run(step);
                Map<String, Object> actual = right.run(step);
                if (!expected.get("code").equals("OK") || !actual.get("code").equals("OK")) {
                    found.addAll(Difference.between(
                            subject, Map.of("code", expected.get("code")), Map.of("code", actual.get("code"))));
                    break;
                }
                found.addAll(Difference.between(subject, expected, actual));
            }
        }
        return found;
    }
}
