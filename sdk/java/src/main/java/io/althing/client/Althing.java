package io.althing.client;

import io.althing.client.admin.Access;
import io.althing.client.admin.AuditLog;
import io.althing.client.admin.ConsulKeys;
import io.althing.client.admin.CoordinationAdmin;
import io.althing.client.admin.Maintenance;
import io.althing.client.admin.Membership;
import io.althing.client.admin.ObjectHistory;
import io.althing.client.admin.Znodes;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.Configs;
import io.althing.client.coordination.AtomicChanges;
import io.althing.client.coordination.Locks;
import io.althing.client.coordination.Numbers;
import io.althing.client.coordination.Sessions;
import io.althing.client.discovery.ServiceAdmin;
import io.althing.client.discovery.Services;
import io.althing.client.error.AlthingException;
import io.althing.client.error.AuthenticationException;
import io.althing.client.error.UnavailableException;
import io.althing.client.keys.GrpcKeysNetwork;
import io.althing.client.keys.KeyTransactions;
import io.althing.client.keys.ShardedKeys;
import io.althing.client.keys.StepHandler;
import io.althing.client.keys.TransactOptions;
import io.althing.client.keys.TransactionBody;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Kv;
import io.althing.client.lease.Leases;
import io.althing.client.limits.Limits;
import io.althing.client.limits.Teams;
import io.althing.client.login.Logins;
import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.MessageConsumer;
import io.althing.client.messaging.MessagingAdmin;
import io.althing.client.messaging.Topic;
import io.althing.client.messaging.Topics;
import io.althing.client.migration.Migrations;
import io.althing.client.reconcile.Informer;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.ClientSettings;
import io.althing.client.rpc.MemberHealth;
import io.althing.client.rpc.Rpc;
import io.althing.client.stack.RemoteStack;
import io.althing.client.stack.StackAdmin;
import io.althing.client.standby.Standbys;
import io.althing.client.tasks.TaskAdmin;
import io.althing.client.transaction.TransactionAdmin;
import io.althing.client.transaction.Transactions;
import io.althing.client.watch.Watches;
import io.grpc.MethodDescriptor;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A client of a cluster. It is thread-safe; one object per process is enough.
///
/// ```java
/// try (Althing althing = Althing.connect("10.0.0.1:2379", "10.0.0.2:2379", "10.0.0.3:2379")) {
///     althing.kv().put("greeting", "hello").await();
///     String greeting = althing.kv().get("greeting").await().orElseThrow().value().utf8();
/// }
/// ```
///
/// Requests go to one member until it fails, then to another. List all members, so that the client
/// keeps working when any one of them fails.
public final class Althing implements AutoCloseable {
    private static final int DEFAULT_PORT = 2379;

    private final Rpc rpc;
    private final Kv kv;
    private final Watches watches;
    private final Leases leases;
    private final Sessions sessions;
    private final Locks locks;
    private final Numbers numbers;
    private final Services services;
    private final Configs configs;
    private final Transactions transactions;
    private final Topics topics;
    private final GrpcKeysNetwork keysNetwork;
    private final KeyTransactions keyTransactions;
    private final ShardedKeys shardedKeys;

    private Althing(Rpc rpc, AlthingOptions options) {
        this.rpc = rpc;
        this.kv = new Kv(rpc);
        this.watches = new Watches(rpc);
        this.leases = new Leases(rpc);
        this.sessions = new Sessions(rpc.atLeader(), leases, options.session());
        this.locks = new Locks(rpc.atLeader(), sessions);
        this.numbers = new Numbers(rpc.atLeader(), sessions);
        this.services = new Services(rpc, leases);
        this.configs = new Configs(rpc, leases);
        this.transactions = new Transactions(rpc.atLeader());
        this.topics = new Topics(rpc, options.session().application());
        this.keysNetwork = new GrpcKeysNetwork(
                rpc,
                others -> Rpc.of(
                        options.settings(others.stream().map(Althing::endpoint).toList())));
        this.keyTransactions = KeyTransactions.ordinary(keysNetwork, topics::request);
        this.shardedKeys = new ShardedKeys(keysNetwork);
    }

    /// Connects with [AlthingOptions#defaults()].
    ///
    /// @param endpoints as for [#connect(List, AlthingOptions)]
    public static Althing connect(String... endpoints) {
        return connect(List.of(endpoints), AlthingOptions.defaults());
    }

    /// Connects to the first member that responds, and logs in if a user is configured.
    ///
    /// @param endpoints one per member: `host:port`, `http://host:port`, or `https://host:port` for
    ///     TLS; the default port is 2379. On the same machine also `unix:///path/to/socket`, or
    ///     `unixs:///path/to/socket` for TLS
    /// @throws UnavailableException if no member responds within the timeout
    /// @throws AuthenticationException if the login is refused
    /// @throws IllegalArgumentException for an invalid endpoint, and for a password that would be
    ///     sent unencrypted
    public static Althing connect(List<String> endpoints, AlthingOptions options) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("a client needs at least one endpoint, such as 127.0.0.1:2379");
        }
        List<URI> all = new ArrayList<>();
        endpoints.forEach(each -> all.add(endpoint(each)));
        ClientSettings clientSettings = options.settings(all);
        Althing althing = new Althing(Rpc.of(clientSettings), options);
        if (!options.isLazy()) {
            althing.checkReachable(clientSettings);
            althing.rpc.awaitChoiceOfMember();
        }
        return althing;
    }

    private static URI endpoint(String text) {
        try {
            URI uri = URI.create(text.contains("://") ? text : "http://" + text);
            if (text.matches("unixs?://.+")) {
                return uri;
            }
            boolean isPlain = uri.getHost() != null
                    && (uri.getScheme().equals("http") || uri.getScheme().equals("https"))
                    && (uri.getPath().isEmpty() || uri.getPath().equals("/"));
            if (isPlain) {
                int port = uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort();
                String host = uri.getHost();
                return URI.create(uri.getScheme() + "://" + host + ":" + port);
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(notAnEndpoint(text), e);
        }
        throw new IllegalArgumentException(notAnEndpoint(text));
    }

    private static String notAnEndpoint(String text) {
        return "not an endpoint: '" + text + "'; write host:port, http://host:port, https://host:port or"
                + " unix:///path";
    }

    /// Checks that a member responds. An error response is enough, because the user may have no
    /// permissions.
    private void checkReachable(ClientSettings clientSettings) {
        try {
            kv.get(Get.key(Bytes.of("\0")).countOnly().allowStale()).await();
        } catch (UnavailableException e) {
            // A failed login describes itself; other failures are replaced by a text that names the endpoints.
            UnavailableException reported = clientSettings.user() == null ? noResponse(e) : e;
            close();
            throw reported;
        } catch (AuthenticationException e) {
            close();
            // Without a user, the message would name a request that the caller did not make.
            throw clientSettings.user() == null
                    ? new AuthenticationException("the cluster needs a login: etcdserver: user name is empty", e)
                    : e;
        } catch (AlthingException e) {
            // A member responded.
        }
    }

    private UnavailableException noResponse(UnavailableException cause) {
        String tried = rpc.health().stream()
                .map(each -> each.endpoint()
                        + each.lastFailure().map(why -> " (" + why + ")").orElse(""))
                .collect(Collectors.joining(", "));
        return new UnavailableException(
                "no member responds within " + rpc.effectiveTimeout().toMillis() + " ms at " + tried, cause);
    }

    /// Returns the API that reads and writes keys.
    public Kv kv() {
        return kv;
    }

    /// Runs a serializable transaction over keys, and repeats it after a conflict. Blocks.
    ///
    /// ```java
    /// long left = althing.transact(tx -> {
    ///     long stock = tx.get("stock").orElseThrow().value().asLong();
    ///     tx.put(Bytes.of("stock"), Bytes.of(stock - 1));
    ///     return stock - 1;
    /// });
    /// ```
    public <T extends @Nullable Object, X extends Exception> T transact(TransactionBody<T, X> body) throws X {
        return transact(TransactOptions.defaults(), body);
    }

    /// Runs a transaction over keys: see [KeyTransactions#transact] for its guarantees and errors.
    public <T extends @Nullable Object, X extends Exception> T transact(
            TransactOptions options, TransactionBody<T, X> body) throws X {
        return keyTransactions.transact(options, body);
    }

    /// Returns the API for keys and transactions that are spread over several clusters.
    public ShardedKeys shards() {
        return shardedKeys;
    }

    /// Returns the API that watches keys for changes.
    public Watches watches() {
        return watches;
    }

    /// Loads a range of keys into a local cache, and keeps the cache up to date. Blocks until the
    /// keys are loaded.
    ///
    /// @param decoder converts a key and its value into the object that the cache stores
    /// @throws AlthingException if the keys cannot be read
    public <T> Informer<T> informer(Keys keys, Function<KeyValue, T> decoder) {
        return Informer.start(rpc, keys, decoder);
    }

    /// Returns the API for leases. Keys that are attached to a lease are deleted when the lease
    /// expires or is revoked.
    public Leases leases() {
        return leases;
    }

    /// Returns the API for sessions. Every lock belongs to a session, and is released when that
    /// session ends.
    public Sessions sessions() {
        return sessions;
    }

    /// Returns the API for locks, semaphores and elections.
    public Locks locks() {
        return locks;
    }

    /// Returns the API for shared counters, latches, barriers, rate limiters, id segments and
    /// worker numbers.
    public Numbers numbers() {
        return numbers;
    }

    /// Returns the API that registers service instances and subscribes to their addresses.
    public Services services() {
        return services;
    }

    /// Returns the API that reads configuration and subscribes to its changes.
    public Configs configs() {
        return configs;
    }

    /// Returns the API for transactions across services: sagas, TCC (try, confirm, cancel) and
    /// transactional messages.
    public Transactions transactions() {
        return transactions;
    }

    /// Returns a handle that sends messages to the topic and consumes them.
    public Topic topic(String name) {
        return topics.topic(name);
    }

    /// Starts a consumer with the default options: see
    /// [#process(String, ConsumerOptions, TransactOptions, StepHandler)].
    public MessageConsumer process(String topic, String group, StepHandler handler) {
        return process(topic, ConsumerOptions.of(group), TransactOptions.defaults(), handler);
    }

    /// Starts a consumer whose work takes effect exactly once for each message, and returns
    /// immediately. It runs until it is closed. The cluster needs feature level 2.
    ///
    /// Each message gets a [transaction][#transact] whose commit also acknowledges the message. After
    /// a conflict, the handler runs again. After a lost response, the client finds out the outcome.
    /// If the message has gone to another consumer meanwhile, the commit changes nothing.
    ///
    /// Once a key has had a conflict, the steps that use it wait for its lock. A handler may take its
    /// whole processing time. Conflicts and an unavailable cluster cost the message no attempt.
    public MessageConsumer process(
            String topic, ConsumerOptions consumer, TransactOptions transaction, StepHandler handler) {
        return topics.subscribe(
                topic, consumer, keyTransactions.steps(transaction, consumer.processingTime(), handler), true);
    }

    /// Returns a builder that changes keys, publishes and acknowledges messages, starts sagas and
    /// releases a lock in one atomic step.
    public AtomicChanges changes() {
        return new AtomicChanges(rpc, topics);
    }

    /// Returns the API that manages the resource limits of users and roles.
    public Limits limits() {
        return new Limits(rpc);
    }

    /// Returns the API that manages tokens and changes the password of this client's user.
    public Logins logins() {
        return new Logins(rpc);
    }

    /// Returns the API that adds, shows and deletes teams.
    public Teams teams() {
        return new Teams(rpc);
    }

    /// Returns the API that manages users, roles and authentication.
    public Access access() {
        return new Access(rpc);
    }

    /// Returns the API that lists, adds and removes the members of the cluster.
    public Membership membership() {
        return new Membership(rpc);
    }

    /// Returns the role of this cluster among its sites, and the promotion of a standby.
    public Standbys standbys() {
        return new Standbys(rpc);
    }

    /// Returns the calls for live migrations from other systems.
    public Migrations migrations() {
        return new Migrations(rpc);
    }

    /// Makes a unary call of the native API for which the SDK has no method of its own. A call that
    /// only reads, such as `List` or `Get`, is repeated after a failure. Any other call is treated as
    /// a write: it is not repeated if it may have had an effect.
    ///
    /// @param method a generated method, such as `ServicesGrpc.getAdjustMethod()`
    public <Q, A> Answer<A> call(MethodDescriptor<Q, A> method, Q request) {
        if (method.getType() != MethodDescriptor.MethodType.UNARY) {
            throw new IllegalArgumentException(method.getFullMethodName() + " is a stream: use a gRPC client for it");
        }
        return rpc.readOrWrite(method, request);
    }

    /// Returns the API for the status, alarms, snapshots and defragmentation of members.
    public Maintenance maintenance() {
        return new Maintenance(rpc);
    }

    /// Returns the API that reads the log of administrative changes.
    public AuditLog audit() {
        return new AuditLog(rpc);
    }

    /// Returns the API that lists and restores earlier versions of a Kubernetes object.
    ///
    /// @param resource the kind of object as kubectl names it, such as `deployments.apps` or `cm`
    /// @param namespace the object's namespace; ignored for kinds that have no namespaces
    public ObjectHistory objectHistory(String resource, String namespace, String name) {
        return new ObjectHistory(rpc, resource, namespace, name);
    }

    /// Returns the operator API for the locks and sessions of all clients.
    public CoordinationAdmin coordinationAdmin() {
        return new CoordinationAdmin(rpc);
    }

    /// Returns the operator API for service instances. Applications use [#services()].
    public ServiceAdmin serviceAdmin() {
        return new ServiceAdmin(rpc);
    }

    /// Returns the operator API that releases configuration and shows its history and clients.
    /// Applications use [#configs()].
    public ConfigAdmin configAdmin() {
        return new ConfigAdmin(rpc);
    }

    /// Returns the operator API for the transactions of all applications. Applications use
    /// [#transactions()].
    public TransactionAdmin transactionAdmin() {
        return new TransactionAdmin(rpc);
    }

    /// Returns the operator API for topics, consumer groups and dead letters. Applications use
    /// [#topic].
    public MessagingAdmin messagingAdmin() {
        return new MessagingAdmin(rpc);
    }

    /// Returns the operator API for jobs, actors, tasks and objects. Applications use Ray's API.
    public TaskAdmin taskAdmin() {
        return new TaskAdmin(rpc);
    }

    /// Returns the operator API for the tree of nodes that ZooKeeper clients use.
    public Znodes znodes() {
        return new Znodes(rpc);
    }

    /// Returns a handle for a stack, which is an infrastructure state in Terraform's format
    /// together with its lock. The stack need not exist yet.
    public RemoteStack stack(String name) {
        return new RemoteStack(rpc, leases, name);
    }

    /// Returns the operator API for stacks.
    public StackAdmin stackAdmin() {
        return new StackAdmin(rpc);
    }

    /// Returns the operator API for the keys that Consul clients use.
    public ConsulKeys consulKeys() {
        return new ConsulKeys(rpc);
    }

    /// Returns the health of each member as this client sees it, in the order of the endpoints.
    public List<MemberHealth> members() {
        return rpc.health();
    }

    /// Releases this client's locks, deregisters its service instances, ends its running requests
    /// and disconnects. Does nothing if the client is already closed.
    @Override
    public void close() {
        if (!rpc.isClosed()) {
            topics.stop();
            transactions.close();
            topics.close();
            services.close();
            configs.close();
            sessions.close();
        }
        rpc.close();
        keysNetwork.close();
    }
}
