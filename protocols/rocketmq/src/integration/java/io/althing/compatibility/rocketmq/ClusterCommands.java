package io.althing.compatibility.rocketmq;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.testkit.LeaderChoice;
import io.althing.testkit.RestartingCluster;
import io.althing.testkit.TestCluster;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/// Runs a cluster for [RocketMqCluster], with class loaders that do not have the client. They share only
/// classes of the JDK, so requests are texts.
public final class ClusterCommands implements UnaryOperator<String> {
    static final String CLASSIC_PORT = "rocketmq-classic-listen-urls";

    private final TestCluster cluster;
    private final RestartingCluster restart;

    public ClusterCommands(int members, boolean createsTopics) {
        cluster = start(TestCluster.inJvm(members, "--bcrypt-cost=4", "--rocketmq-create-topics=" + createsTopics));
        restart = new RestartingCluster(cluster);
    }

    static TestCluster start(TestCluster members) {
        return RestartingCluster.startAdvertising(
                members.withProtocols("rocketmq"), "--rocketmq-advertised-addresses", CLASSIC_PORT);
    }

    @Override
    public String apply(String command) {
        String[] words = command.split(" ");
        try {
            return switch (words[0]) {
                case "endpoints" -> String.join(";", cluster.protocolAddresses("rocketmq-listen-urls"));
                case "name-servers" -> String.join(";", cluster.protocolAddresses(CLASSIC_PORT));
                case "client-url" -> cluster.endpoint(cluster.leader()).toString();
                case "create-topic" -> {
                    var topic = new Topic(
                            words[1],
                            TopicType.valueOf(words[2]),
                            4,
                            Topic.RETENTION_MILLIS_DEFAULT,
                            Topic.RETENTION_BYTES_DEFAULT);
                    yield send(new MessagingOperation.SaveTopic(topic, true));
                }
                case "create-group" -> {
                    int attempts = Integer.parseInt(words[2]);
                    yield send(new MessagingOperation.SaveGroup(
                            new ConsumerGroup(words[1], true, attempts, 100, 1_000), true));
                }
                case "stop-leader" -> {
                    int leader = cluster.leader();
                    cluster.stop(leader);
                    yield Integer.toString(leader);
                }
                case "turn-off-at-leader" -> {
                    int withoutProtocol = (cluster.leader() + 1) % cluster.size();
                    cluster.stop(withoutProtocol);
                    cluster.withoutProtocolsAt(withoutProtocol).restart(withoutProtocol);
                    LeaderChoice.move(cluster, withoutProtocol);
                    yield "";
                }
                case "restart" -> {
                    cluster.restart(Integer.parseInt(words[1]));
                    yield "";
                }
                case "restart-step" -> {
                    restart.step();
                    yield "";
                }
                case "admit-anonymous" -> admitAnonymous();
                case "limit-bytes" ->
                    asRoot(new AuthChange.LimitRole(
                            "all", UserLimits.of(UserLimit.BYTES_PER_SECOND, Long.parseLong(words[1]))));
                case "auth-off" -> asRoot(new AuthChange.Disable());
                case "close" -> {
                    cluster.close();
                    yield "";
                }
                default -> throw new IllegalArgumentException(command);
            };
        } catch (Exception e) {
            throw new AssertionError(command, e);
        }
    }

    /// Turns authentication on, with the role `all` for clients without a login.
    private String admitAnonymous() throws Exception {
        var all = new RangePermission(RangePermission.Access.READ_WRITE, new KeyRange(Bytes.EMPTY, null));
        asRoot(new AuthChange.AddUser(User.ROOT, ""));
        asRoot(new AuthChange.GrantRole(User.ROOT, "root"));
        asRoot(new AuthChange.AddRole("all"));
        asRoot(new AuthChange.GrantPermission("all", all));
        asRoot(new AuthChange.AddUser("anonymous@rocketmq", ""));
        asRoot(new AuthChange.GrantRole("anonymous@rocketmq", "all"));
        return asRoot(new AuthChange.Enable(Bytes.utf8("key")));
    }

    /// Returns once the leader has applied the change.
    private String asRoot(AuthChange change) throws Exception {
        var applied = new CompletableFuture<Object>();
        cluster.member(cluster.leader()).write(change.onBehalfOf(Caller.of(User.ROOT)), applied::complete);
        return applied.get(60, TimeUnit.SECONDS).toString();
    }

    private String send(MessagingOperation operation) throws Exception {
        Command request = MessagingModule.MACHINE.command(Caller.of(User.ROOT), MessagingRequest.of(operation));
        var applied = new CompletableFuture<Object>();
        cluster.member(cluster.leader()).write(request, applied::complete);
        return applied.get(60, TimeUnit.SECONDS).toString();
    }
}
