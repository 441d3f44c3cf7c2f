package io.althing.bench.sizing;

import com.google.protobuf.ByteString;
import io.althing.bench.client.AsyncFailures;
import io.althing.bench.client.ClosedLoop;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.MultiWatchStream;
import io.althing.bench.client.SdkClients;
import io.althing.bench.client.UnaryResponse;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.zookeeper.LoadSession;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionOptions;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.GetDataRequest;

/// Adds typical items of each kind to a member, for the sizing trial. Names have 40 bytes, and
/// values are random so that the store cannot compress them. Watches and connections stay open
/// until this object is closed.
final class SampleData implements AutoCloseable {
    private static final double LIMIT_SECONDS = 1_800;
    private static final Duration LIFETIME = Duration.ofHours(2);
    private static final String TOPIC = "sizing";
    private static final int INSTANCES_OF_SERVICE = 20;
    private static final int ITEMS_OF_CONFIGURATION = 20;

    /// The batch size for protocols that accept many items in one request.
    private static final int BATCH = 50;

    /// One kind of item.
    ///
    /// @param rarity the divisor for the number of items: with 50, one item is added for every 50
    ///     keys of the profile
    /// @param batch the most items that one call of `adder` adds
    record Kind(String name, int rarity, int batch, Adder adder) {
        Kind(String name, int rarity, Single single) {
            this(name, rarity, 1, (from, _) -> single.add(from));
        }
    }

    interface Adder {
        /// Adds the items with numbers from `from` (inclusive) to `to` (exclusive).
        CompletionStage<?> add(int from, int to);
    }

    interface Single {
        CompletionStage<?> add(int number);
    }

    private final String endpoint;
    private final String zooKeeper;
    private final String consul;
    private final LoadProfile profile;
    private final SdkClients clients = new SdkClients();
    private final Althing sdk;
    private final EtcdClient etcd;
    private final CompletableFuture<LoadSession> session;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AsyncFailures failures = new AsyncFailures();
    private final Queue<Runnable> closings = new ConcurrentLinkedQueue<>();

    /// Connects to one member.
    ///
    /// @param endpoint the member's client address, as `host:port`
    /// @param zooKeeper the member's address for ZooKeeper's protocol
    /// @param consul the member's address for Consul's API
    SampleData(String endpoint, String zooKeeper, String consul, LoadProfile profile) {
        this.endpoint = endpoint;
        this.zooKeeper = zooKeeper;
        this.consul = consul;
        this.profile = profile;
        clients.connect(List.of(endpoint), SdkClients.options());
        this.sdk = clients.of(0);
        this.etcd = new EtcdClient(endpoint);
        this.session = openSession();
    }

    void awaitServed() throws IOException {
        clients.awaitServed(client -> client.messagingAdmin().create(TopicSettings.of(TOPIC)));
    }

    List<Kind> kinds() {
        return List.of(
                new Kind("etcd key", 1, this::key),
                new Kind("lease", 1, _ -> lease()),
                new Kind("etcd watch", 1, 20 * BATCH, this::watches),
                new Kind("znode", 1, this::node),
                new Kind("ZooKeeper watch", 1, this::nodeWatch),
                new Kind("Consul key", 1, BATCH, this::consulKeys),
                new Kind("service instance", 2, this::instance),
                new Kind("configuration", 5, this::configuration),
                new Kind(
                        "message",
                        1,
                        number -> sdk.topic(TOPIC)
                                .publish(NewMessage.of(value(number)))
                                .future()),
                new Kind("open transaction", 5, this::transaction),
                new Kind("gRPC connection", 50, _ -> connection()),
                new Kind("ZooKeeper session", 50, _ -> openSession()));
    }

    /// Adds half of the items of a kind, and returns how many it added.
    ///
    /// @param half 0 for the first half, 1 for the second
    int add(Kind kind, int half) throws IOException {
        int count = Math.max(1, Math.toIntExact(profile.keys()) / kind.rarity() / 2);
        int first = half * count;
        int batch = kind.batch();
        ClosedLoop.run(
                "adding each " + kind.name(),
                Math.ceilDiv(count, batch),
                Math.ceilDiv(profile.outstanding(), batch),
                LIMIT_SECONDS,
                number -> kind.adder().add(first + number * batch, first + Math.min(count, (number + 1) * batch)));
        // This throws if a watch stream has failed meanwhile.
        failures.await(CompletableFuture.completedFuture(null), kind::name);
        return count;
    }

    private static String name(int number) {
        return String.format(Locale.ROOT, "/sizing-%032d", number);
    }

    private byte[] value(int number) {
        byte[] value = new byte[profile.valueBytes()];
        new SplittableRandom(number).nextBytes(value);
        return value;
    }

    private CompletionStage<?> key(int number) {
        var put = EtcdClient.put(name(number), ByteString.copyFrom(value(number)));
        return UnaryResponse.<PutResponse>to(response -> etcd.kvs().put(put, response));
    }

    private CompletionStage<?> lease() {
        var grant = LeaseGrantRequest.newBuilder().setTTL(LIFETIME.toSeconds()).build();
        return UnaryResponse.<LeaseGrantResponse>to(response -> etcd.leases().leaseGrant(grant, response));
    }

    private CompletionStage<?> watches(int from, int to) {
        var watches = IntStream.range(from, to)
                .mapToObj(number -> MultiWatchStream.of(name(number)))
                .toList();
        return MultiWatchStream.open(etcd, watches, _ -> {}, failures);
    }

    private CompletionStage<?> node(int number) {
        var create = new CreateRequest(
                name(number), value(number), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT.toFlag());
        return session.thenCompose(opened -> opened.request(ZooDefs.OpCode.create, create));
    }

    private CompletionStage<?> nodeWatch(int number) {
        var read = new GetDataRequest(name(number), true);
        return session.thenCompose(opened -> opened.request(ZooDefs.OpCode.getData, read));
    }

    private CompletionStage<?> consulKeys(int from, int to) {
        String operations = IntStream.range(from, to)
                .mapToObj(number -> "{\"KV\": {\"Verb\": \"set\", \"Key\": \"%s\", \"Value\": \"%s\"}}"
                        .formatted(
                                name(number).replace('/', 'k'),
                                Base64.getEncoder().encodeToString(value(number))))
                .collect(Collectors.joining(",", "[", "]"));
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + consul + "/v1/txn"))
                .PUT(HttpRequest.BodyPublishers.ofString(operations))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).thenAccept(response -> {
            if (response.statusCode() != 200) {
                throw new IllegalStateException(response.statusCode() + " " + response.body());
            }
        });
    }

    private CompletionStage<?> instance(int number) {
        return sdk.serviceAdmin().register(instanceOptions(number)).future();
    }

    static InstanceOptions instanceOptions(int number) {
        String host = "10." + (number >> 16 & 255) + "." + (number >> 8 & 255) + "." + (number & 255);
        return InstanceOptions.of("service-" + number / INSTANCES_OF_SERVICE, host, 8080)
                .zone("eu-west-1a")
                .version("1.12.3")
                .label("team", "checkout");
    }

    private CompletionStage<?> configuration(int number) {
        return sdk.configAdmin().publish(List.of(publication(number)), "sizing").future();
    }

    /// Returns the publication of a namespace with one release of about 1 KB.
    static ConfigAdmin.Publication publication(int number) {
        HexFormat hex = HexFormat.of();
        String text = new SplittableRandom(number)
                .longs(ITEMS_OF_CONFIGURATION)
                .mapToObj(each -> "setting.of." + hex.toHexDigits(each) + "=value-" + hex.toHexDigits(each * 31) + "\n")
                .collect(Collectors.joining());
        return new ConfigAdmin.Publication(
                ConfigName.of("application-" + number, "settings"),
                new ConfigFile(ConfigFile.Format.PROPERTIES, text),
                ConfigAdmin.ANY);
    }

    /// Opens a TCC transaction with three branches, and leaves it undecided.
    private CompletionStage<?> transaction(int number) {
        Branch[] branches = Stream.of("order", "account", "stock")
                .map(name -> Branch.of(name, Target.worker(name, "confirm")).undoneBy(Target.worker(name, "cancel")))
                .toArray(Branch[]::new);
        var transactions =
                sdk.transactions().with(TransactionOptions.of("sizing").timeout(LIFETIME));
        return CompletableFuture.supplyAsync(
                () -> transactions.tcc(name(number).replace('/', 't'), branches), Thread::startVirtualThread);
    }

    private CompletionStage<?> connection() {
        EtcdClient client = new EtcdClient(endpoint);
        closings.add(client::close);
        var read = RangeRequest.newBuilder().setKey(EtcdClient.ALL).build();
        return UnaryResponse.<RangeResponse>to(response -> client.kvs().range(read, response));
    }

    private CompletableFuture<LoadSession> openSession() {
        return LoadSession.open(zooKeeper, _ -> {}).thenApply(opened -> {
            closings.add(opened::close);
            return opened;
        });
    }

    @Override
    public void close() {
        closings.forEach(Runnable::run);
        http.shutdownNow();
        etcd.close();
        clients.close();
    }
}
