package io.althing.bench.sizing;

import com.google.protobuf.ByteString;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.SdkClients;
import io.althing.bench.client.UnaryResponse;
import io.althing.bench.kubernetes.ConfigMapRequests;
import io.althing.bench.turn.BlockingClient;
import io.althing.bench.turn.LeanHttpClient;
import io.althing.bench.zookeeper.LoadSession;
import io.althing.client.Althing;
import io.althing.client.coordination.Session;
import io.althing.client.coordination.SessionOptions;
import io.althing.client.discovery.ServiceInstance;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.transaction.TransactionOptions;
import io.althing.testkit.redis.RespClient;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;

/// Creates and removes sample items of each feature on one member. Names have 40 bytes and are not
/// in sorted order; values have 256 random bytes.
final class FeatureItems implements AutoCloseable {
    static final List<String> NAMES = List.of(
            "etcd-keys",
            "leases",
            "znodes",
            "consul-keys",
            "instances",
            "configurations",
            "messages",
            "transactions",
            "locks",
            "redis-keys",
            "kubernetes-objects");

    /// The protocols that the member must serve, in the order of the ports that the constructor
    /// takes.
    static final List<String> PROTOCOLS = List.of("zookeeper", "consul", "redis", "kubernetes");

    static final int OUTSTANDING = 64;
    private static final int BATCH = 50;
    private static final int VALUE_BYTES = 256;
    private static final int LOCKS_OF_SESSION = 10_000;
    private static final Duration LIFETIME = Duration.ofHours(1);
    private static final String KEPT = "kept";
    private static final String ROUND = "round";

    private final List<Integer> ports;
    private final SdkClients clients = new SdkClients();
    private final Althing sdk;
    private final EtcdClient etcd;
    private final ExecutorService threads = Executors.newFixedThreadPool(OUTSTANDING);
    private final Queue<AutoCloseable> opened = new ConcurrentLinkedQueue<>();

    /// Connects to a member.
    ///
    /// @param endpoint the client address of the member, as `host:port`
    /// @param ports the member's ports for the [#PROTOCOLS]
    FeatureItems(String endpoint, List<Integer> ports) {
        this.ports = ports;
        clients.connect(List.of(endpoint), SdkClients.options());
        sdk = clients.of(0);
        etcd = new EtcdClient(endpoint);
    }

    /// Waits until the member serves requests, and returns the operations for a feature's items.
    ///
    /// @param name one of [#NAMES]
    GrowingFeature of(String name) throws IOException {
        clients.awaitServed(client -> client.messagingAdmin().create(TopicSettings.of(KEPT)));
        return switch (name) {
            case "etcd-keys" -> etcdKeys();
            case "leases" -> leases();
            case "znodes" -> nodes();
            case "consul-keys" -> consulKeys();
            case "instances" -> instances();
            case "configurations" -> configurations();
            case "messages" -> messages();
            case "transactions" -> transactions();
            case "locks" -> locks();
            case "redis-keys" -> redisKeys();
            case "kubernetes-objects" -> objects();
            default -> throw new IllegalArgumentException("unknown feature " + name);
        };
    }

    private static String name(int number) {
        String digits = Integer.toUnsignedString(Integer.reverse(number));
        return "item-" + "0".repeat(35 - digits.length()) + digits;
    }

    private static byte[] value(int number) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(number).nextBytes(value);
        return value;
    }

    private static String text(int number) {
        return new String(value(number), StandardCharsets.ISO_8859_1);
    }

    private static <T> List<T> each(int from, int to, IntFunction<T> item) {
        return IntStream.range(from, to).mapToObj(item).toList();
    }

    private static PutRequest put(int number) {
        return EtcdClient.put(name(number), ByteString.copyFrom(value(number)));
    }

    private GrowingFeature etcdKeys() {
        return new GrowingFeature(
                number -> UnaryResponse.<PutResponse>to(response -> etcd.kvs().put(put(number), response))
                        .thenApply(_ -> () -> deleteKey(number)),
                BATCH,
                (from, to) -> {
                    var all = TxnRequest.newBuilder();
                    each(from, to, FeatureItems::put)
                            .forEach(
                                    put -> all.addSuccess(RequestOp.newBuilder().setRequestPut(put)));
                    return UnaryResponse.<TxnResponse>to(response -> etcd.kvs().txn(all.build(), response));
                });
    }

    private CompletionStage<?> deleteKey(int number) {
        var delete = DeleteRangeRequest.newBuilder().setKey(EtcdClient.bytes(name(number)));
        return UnaryResponse.<DeleteRangeResponse>to(response -> etcd.kvs().deleteRange(delete.build(), response));
    }

    private GrowingFeature leases() {
        var grant = LeaseGrantRequest.newBuilder().setTTL(LIFETIME.toSeconds()).build();
        return new GrowingFeature(_ -> UnaryResponse.<LeaseGrantResponse>to(
                        response -> etcd.leases().leaseGrant(grant, response))
                .thenApply(lease -> () -> revoke(lease.getID())));
    }

    private CompletionStage<?> revoke(long lease) {
        var revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
        return UnaryResponse.<LeaseRevokeResponse>to(response -> etcd.leases().leaseRevoke(revoke, response));
    }

    /// Returns the operations for ZooKeeper nodes. All nodes are children of the root.
    private GrowingFeature nodes() {
        LoadSession session =
                LoadSession.open("127.0.0.1:" + port("zookeeper"), _ -> {}).join();
        opened.add(session);
        var acl = ZooDefs.Ids.OPEN_ACL_UNSAFE;
        IntFunction<Op> create = number -> Op.create("/" + name(number), value(number), acl, CreateMode.PERSISTENT);
        IntFunction<CompletionStage<GrowingFeature.Removal>> single = number -> session.request(
                        OpCode.create, create.apply(number).toRequestRecord())
                .thenApply(_ -> () -> session.request(OpCode.delete, new DeleteRequest("/" + name(number), -1)));
        // The response header of a multi request has no error code, so single requests follow it to detect a
        // failure.
        return new GrowingFeature(
                single,
                BATCH,
                (from, to) -> session.request(OpCode.multi, new MultiOperationRecord(each(from, to - 1, create)))
                        .thenCompose(_ -> single.apply(to - 1))
                        .thenCompose(_ -> session.request(OpCode.exists, new ExistsRequest("/" + name(from), false))));
    }

    private GrowingFeature consulKeys() {
        var http = new ConnectionPool<>(threads, opened, () -> new LeanHttpClient(port("consul"), null, ""));
        return new GrowingFeature(
                number -> http.run(each -> each.call("PUT", "/v1/kv/" + name(number), text(number)))
                        .thenApply(_ -> () -> http.run(each -> each.call("DELETE", "/v1/kv/" + name(number), ""))),
                BATCH,
                (from, to) -> {
                    String operations = IntStream.range(from, to)
                            .mapToObj(number -> "{\"KV\":{\"Verb\":\"set\",\"Key\":\"" + name(number)
                                    + "\",\"Value\":\"" + Base64.getEncoder().encodeToString(value(number)) + "\"}}")
                            .collect(Collectors.joining(",", "[", "]"));
                    return http.run(each -> each.call("PUT", "/v1/txn", operations));
                });
    }

    private GrowingFeature instances() {
        return new GrowingFeature(number -> sdk.serviceAdmin()
                .register(SampleData.instanceOptions(number).id("i" + number))
                .future()
                .thenApply(node -> () -> deregister(node, "i" + number)));
    }

    /// Deregisters an instance. Only the node and the id are used; the other fields are
    /// placeholders.
    private CompletionStage<?> deregister(String node, String id) {
        var state = ServiceInstance.State.UP;
        var health = ServiceInstance.Health.PASSING;
        return sdk.serviceAdmin()
                .deregister(new ServiceInstance("", node, id, "", 0, state, health, 1, List.of(), Map.of(), ""))
                .future();
    }

    private GrowingFeature configurations() {
        return new GrowingFeature(
                number -> {
                    var publication = SampleData.publication(number);
                    return sdk.configAdmin()
                            .publish(List.of(publication), KEPT)
                            .future()
                            .thenApply(_ -> () -> sdk.configAdmin()
                                    .remove(publication.name(), ROUND)
                                    .future());
                },
                BATCH,
                (from, to) -> sdk.configAdmin()
                        .publish(each(from, to, SampleData::publication), KEPT)
                        .future());
    }

    /// Returns the operations for messages. Single messages cannot be removed, so each round has
    /// its own topic, which is deleted after the round.
    private GrowingFeature messages() {
        var admin = sdk.messagingAdmin();
        var rounds = new AtomicInteger();
        admin.create(TopicSettings.of(ROUND + rounds)).await();
        IntFunction<NewMessage> message = number -> NewMessage.of(value(number));
        GrowingFeature.Removal renewal = () -> admin.deleteTopic(ROUND + rounds)
                .future()
                .thenCompose(_ -> admin.create(TopicSettings.of(ROUND + rounds.incrementAndGet()))
                        .future());
        return new GrowingFeature(
                number -> sdk.topic(ROUND + rounds)
                        .publishTo(0, List.of(message.apply(number)))
                        .future()
                        .thenApply(_ -> renewal),
                BATCH,
                (from, to) -> sdk.topic(KEPT)
                        .publish(each(from, to, message).toArray(NewMessage[]::new))
                        .future(),
                renewal);
    }

    /// Returns the operations for open transactions. They have no branches, so that a rollback
    /// needs no participants.
    private GrowingFeature transactions() {
        var transactions = sdk.transactions().with(TransactionOptions.of(KEPT).timeout(LIFETIME));
        return new GrowingFeature(number -> CompletableFuture.supplyAsync(() -> transactions.tcc(name(number)), threads)
                .thenApply(open -> () -> CompletableFuture.runAsync(() -> open.rollback(ROUND), threads)));
    }

    private GrowingFeature locks() {
        Map<Integer, CompletableFuture<Session>> sessions = new ConcurrentHashMap<>();
        IntFunction<CompletableFuture<Session>> holder = number -> sessions.computeIfAbsent(
                number / LOCKS_OF_SESSION,
                _ -> sdk.sessions()
                        .open(SessionOptions.defaults().ttl(LIFETIME))
                        .future());
        return new GrowingFeature(
                number -> holder.apply(number)
                        .thenCompose(session -> sdk.locks()
                                .lock(name(number))
                                .in(session)
                                .acquire()
                                .future())
                        .thenApply(grant -> () -> grant.release().future()),
                BATCH,
                (from, to) -> holder.apply(from)
                        .thenCompose(session -> sdk.locks()
                                .all(each(from, to, FeatureItems::name))
                                .in(session)
                                .acquire()
                                .future()));
    }

    private GrowingFeature redisKeys() {
        var redis = new ConnectionPool<>(threads, opened, () -> new RespClient(port("redis")));
        return new GrowingFeature(
                number -> redis.run(each -> command(each, List.of("SET", name(number), text(number))))
                        .thenApply(_ -> () -> redis.run(each -> command(each, List.of("DEL", name(number))))),
                BATCH,
                (from, to) -> {
                    var words = new ArrayList<>(List.of("MSET"));
                    IntStream.range(from, to).forEach(number -> words.addAll(List.of(name(number), text(number))));
                    return redis.run(each -> command(each, words));
                });
    }

    static void command(RespClient client, List<String> words) throws IOException {
        String reply = client.call(words.toArray(String[]::new));
        if (reply.startsWith("-")) {
            throw new IOException(reply.substring(1));
        }
    }

    private GrowingFeature objects() throws IOException {
        SSLContext tls = LeanHttpClient.trustingAll();
        BlockingClient.awaitServed(
                _ -> {
                    var http = new LeanHttpClient(port("kubernetes"), tls, "");
                    return new BlockingClient(_ -> http.call("GET", ConfigMapRequests.NAMESPACE, ""), http);
                },
                0);
        var http = new ConnectionPool<>(threads, opened, () -> new LeanHttpClient(port("kubernetes"), tls, ""));
        String path = ConfigMapRequests.PATH;
        return new GrowingFeature(number -> http.run(
                        each -> each.call("POST", path, ConfigMapRequests.body(name(number))))
                .thenApply(_ -> () -> http.run(each -> each.call("DELETE", path + "/" + name(number), ""))));
    }

    private int port(String protocol) {
        return ports.get(PROTOCOLS.indexOf(protocol));
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        etcd.close();
        clients.close();
        try {
            for (AutoCloseable each : opened) {
                each.close();
            }
        } catch (Exception e) {
            throw new IOException(e);
        }
    }
}
