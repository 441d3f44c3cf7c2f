package io.althing.protocol.rocketmq.classic;

import io.althing.feature.messaging.service.ConnectedProducers;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.rocketmq.remoting.RemotingCodec;
import io.althing.protocol.rocketmq.remoting.RemotingReply;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import io.althing.store.data.Limit;
import io.netty.channel.ChannelHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Dispatches each request of a classic client to its handler, and tracks the open connections.
public final class ClassicBroker {
    /// A connection that is silent for this long is closed. Healthy clients send a heartbeat every
    /// 30 s.
    @Limit(
            of = "idle connection of a classic client",
            per = Limit.Per.CONNECTION,
            unit = Limit.Unit.SECONDS,
            beyond = "it is closed")
    private static final int IDLE_SECONDS_MAX = 120;

    final ProtocolContext context;
    final BrokerAddresses addresses;
    final ClassicAuthenticator authenticator;
    final Set<ClassicConnection> connections = ConcurrentHashMap.newKeySet();

    private final LongAdder requests = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private final NameServer nameServer;
    private final ClassicSends sends;
    private final ClassicGroups groups;
    private final ClassicOffsets offsets;
    private final ClassicPulls pulls;
    private final ClassicSearches searches;
    private final MqadminTopics topicCommands;
    private final MqadminGroups groupCommands;

    public ClassicBroker(ProtocolContext context, boolean createsTopics, BrokerAddresses addresses) {
        this.addresses = addresses;
        var access = MessagingAccess.of(context);
        this.context = context;
        this.authenticator = new ClassicAuthenticator(context);
        this.nameServer = new NameServer(access, createsTopics, addresses);
        this.sends = new ClassicSends(context, createsTopics);
        this.groups = new ClassicGroups(context);
        this.offsets = new ClassicOffsets(access);
        this.pulls = new ClassicPulls(context, offsets);
        this.searches = new ClassicSearches(access, addresses);
        this.topicCommands = new MqadminTopics(access);
        this.groupCommands = new MqadminGroups(access);
    }

    public List<ChannelHandler> handlers(ClientConnection client) {
        return List.of(
                new IdleStateHandler(IDLE_SECONDS_MAX, 0, 0),
                new RemotingCodec(),
                NettyChannels.initializer(channel ->
                        channel.pipeline().addLast(new ClassicConnection(ClassicBroker.this, client, channel))));
    }

    CompletableFuture<RemotingReply> serve(ClassicCall call) {
        var type = RemotingRequest.of(call.request().code());
        call.activity().operation(type.name());
        return switch (type) {
            case ROUTE -> nameServer.route(call);
            case CLUSTERS -> nameServer.clusters(call);
            case BROKER_INFO -> NameServer.brokerInfo();
            case NAME_SERVER_VALUE -> throw RemotingResult.NOT_FOUND.because("the name server keeps no values");
            case DELETE_NAME_SERVER_VALUE -> CompletableFuture.completedFuture(RemotingReply.OK);
            case SEND, SEND_SHORT, SEND_BATCH, REPLY, REPLY_SHORT -> sends.send(call, type);
            case END_TRANSACTION -> sends.endTransaction(call);
            case SEND_BACK -> sends.sendBack(call);
            case HEARTBEAT -> groups.heartbeat(call);
            case LEAVE -> groups.leave(call);
            case GROUP_MEMBERS -> groups.members(call);
            case LOCK_QUEUES, UNLOCK_QUEUES -> groups.lock(call, type == RemotingRequest.UNLOCK_QUEUES);
            case CHECK_FILTER -> ClassicGroups.checkFilter(call);
            case PULL, LITE_PULL -> pulls.pull(call);
            case FIND_MESSAGES -> searches.find(call);
            case VIEW_MESSAGE -> searches.view(call);
            case READ_OFFSET -> offsets.read(call);
            case COMMIT_OFFSET -> offsets.commit(call);
            case FIRST_OFFSET, LAST_OFFSET, OFFSET_AT_TIME, FIRST_TIME -> offsets.ofQueue(call, type);
            case SAVE_TOPIC -> topicCommands.save(call);
            case DELETE_TOPIC, DELETE_ROUTE -> topicCommands.delete(call);
            case TOPICS, TOPICS_OF_CLUSTER -> topicCommands.names(call);
            case TOPIC_SETTINGS -> topicCommands.allSettings(call);
            case ONE_TOPIC -> topicCommands.settings(call);
            case TOPIC_STATUS -> topicCommands.status(call);
            case GROUPS_OF_TOPIC -> topicCommands.groups(call);
            case SAVE_GROUP -> groupCommands.save(call);
            case DELETE_GROUP -> groupCommands.delete(call);
            case GROUP_SETTINGS -> groupCommands.allSettings(call);
            case ONE_GROUP -> groupCommands.settings(call);
            case GROUP_PROGRESS -> groupCommands.progress(call);
            case GROUP_CONNECTIONS -> groupCommands.connections(call);
            case TOPICS_OF_GROUP -> groupCommands.topics(call);
            case RESET_OFFSETS -> groupCommands.reset(call);
        };
    }

    void count(RemotingReply reply) {
        requests.increment();
        if (reply.result() == RemotingResult.UNAVAILABLE || reply.result() == RemotingResult.BUSY) {
            errors.increment();
        }
    }

    public static Map<String, RouteAccess> requestAccess() {
        return Stream.of(RemotingRequest.values())
                .collect(Collectors.toMap(each -> "classic " + each, _ -> ClassicAuthenticator.ACCESS));
    }

    public Stream<ConnectedProducers.Producer> producers() {
        return connections.stream().flatMap(each -> each.producers.values().stream());
    }

    public long requests() {
        return requests.sum();
    }

    /// Returns how many requests have failed because the cluster was unavailable or busy.
    public long errors() {
        return errors.sum();
    }

    /// Returns how many producers and consumers are connected.
    public int clients() {
        return connections.stream()
                .mapToInt(each -> each.groups.size() + each.producers.size())
                .sum();
    }
}
