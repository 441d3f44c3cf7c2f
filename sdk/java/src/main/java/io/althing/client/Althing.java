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
import io.althing.client.keys.TransactOptions;
import io.althing.client.keys.TransactionBody;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Kv;
import io.althing.client.lease.Leases;
import io.althing.client.limits.Limits;
import io.althing.client.messaging.MessagingAdmin;
import io.althing.client.messaging.Topic;
import io.althing.client.messaging.Topics;
import io.althing.client.reconcile.Informer;
import io.althing.client.rpc.ClientSettings;
import io.althing.client.rpc.MemberHealth;
import io.althing.client.rpc.Rpc;
import io.althing.client.stack.RemoteStack;
import io.althing.client.stack.StackAdmin;
import io.althing.client.tasks.TaskAdmin;
import io.althing.client.transaction.TransactionAdmin;
import io.althing.client.transaction.Transactions;
import io.althing.client.watch.Watches;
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
        this.topics = new Topics(rpc);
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

    /// Any response proves that a member is reachable, also a refusal: the user may have no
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
                "no member responds within " + rpc.patience().toMillis() + " ms at " + tried, cause);
    }

    /// Keys and values.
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

    /// Keys that are spread over several clusters, with the same transactions.
    public ShardedKeys shards() {
        return shardedKeys;
    }

    /// Events of keys.
    public Watches watches() {
        return watches;
    }

    /// Reads a range of keys into a local copy that follows their changes. Blocks until it has
    /// them.
    ///
    /// @param decoder makes the object that the copy keeps for a key
    /// @throws AlthingException if the keys cannot be read
    public <T> Informer<T> informer(Keys keys, Function<KeyValue, T> decoder) {
        return Informer.start(rpc, keys, decoder);
    }

    /// Leases: keys can be attached to them and are deleted when they end.
    public Leases leases() {
        return leases;
    }

    /// Sessions, in which locks are held.
    public Sessions sessions() {
        return sessions;
    }

    /// Locks, semaphores and elections.
    public Locks locks() {
        return locks;
    }

    /// Shared counters, latches, barriers, rate limiters, id segments and worker numbers.
    public Numbers numbers() {
        return numbers;
    }

    /// Instances of services: registration, and subscriptions that keep their addresses.
    public Services services() {
        return services;
    }

    /// Configuration that changes while the program runs.
    public Configs configs() {
        return configs;
    }

    /// Transactions across services: sagas, TCC, messages.
    public Transactions transactions() {
        return transactions;
    }

    /// Sends messages to a topic, and consumes them.
    public Topic topic(String name) {
        return topics.topic(name);
    }

    /// Begins a set of changes of keys, messages and a lock that take effect together.
    public AtomicChanges changes() {
        return new AtomicChanges(rpc, topics);
    }

    /// Limits of users and roles.
    public Limits limits() {
        return new Limits(rpc);
    }

    /// Users and roles.
    public Access access() {
        return new Access(rpc);
    }

    /// The list of members, and changes to it.
    public Membership membership() {
        return new Membership(rpc);
    }

    /// Status, alarms, snapshots and defragmentation of members.
    public Maintenance maintenance() {
        return new Maintenance(rpc);
    }

    /// The log of administrative changes to the cluster.
    public AuditLog audit() {
        return new AuditLog(rpc);
    }

    /// The history of a Kubernetes object.
    ///
    /// @param resource as for kubectl, such as `deployments.apps` or `cm`
    /// @param namespace is ignored for a kind without namespaces
    public ObjectHistory objectHistory(String resource, String namespace, String name) {
        return new ObjectHistory(rpc, resource, namespace, name);
    }

    /// Holders and waiters of the whole cluster, for operators.
    public CoordinationAdmin coordinationAdmin() {
        return new CoordinationAdmin(rpc);
    }

    /// The instances of all services, for operators. Programs use [#services()].
    public ServiceAdmin serviceAdmin() {
        return new ServiceAdmin(rpc);
    }

    /// Releases, history and clients of the configuration, for operators. Programs use
    /// [#configs()].
    public ConfigAdmin configAdmin() {
        return new ConfigAdmin(rpc);
    }

    /// The transactions of all programs, for operators. Programs use [#transactions()].
    public TransactionAdmin transactionAdmin() {
        return new TransactionAdmin(rpc);
    }

    /// Topics, consumer groups and dead letters, for operators. Programs use [#topic].
    public MessagingAdmin messagingAdmin() {
        return new MessagingAdmin(rpc);
    }

    /// Jobs, actors, tasks and objects, for operators. Programs use Ray's API.
    public TaskAdmin taskAdmin() {
        return new TaskAdmin(rpc);
    }

    /// The tree that ZooKeeper's clients see, for operators.
    public Znodes znodes() {
        return new Znodes(rpc);
    }

    /// One stack: a state in Terraform's format with its lock. It need not exist.
    public RemoteStack stack(String name) {
        return new RemoteStack(rpc, leases, name);
    }

    /// The stacks, for operators.
    public StackAdmin stackAdmin() {
        return new StackAdmin(rpc);
    }

    /// The keys that Consul's clients see, for operators.
    public ConsulKeys consulKeys() {
        return new ConsulKeys(rpc);
    }

    /// Returns the health of each member as this client sees it, in the order of the endpoints.
    public List<MemberHealth> members() {
        return rpc.health();
    }

    /// Releases what is held, removes registered instances, ends running requests and disconnects.
    /// Has no effect on a closed client.
    @Override
    public void close() {
        if (!rpc.isClosed()) {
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
