package io.althing.access;

import static io.althing.access.Client.ANONYMOUS;
import static io.althing.access.Client.OTHER_TEAM;
import static io.althing.access.Client.VICTIM;
import static org.assertj.core.api.Assertions.assertThat;

import com.ctrip.framework.apollo.core.signature.Signature;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/// The ways in which a client uses a secret: for single requests, for a connection, and for a call
/// that stays open.
final class LoginUses {
    /// What root writes after access has ended. No client that has lost its access may receive it.
    static final String NEWS = "hiddennews";

    /// The gRPC calls of the client port that stay open.
    static final List<String> OPEN_CALLS = List.of(
            "Watch/Watch {create_request:{key:<otherwatched>}}",
            "Election/Observe {name:<other>}",
            "Lease/LeaseKeepAlive {ID:1}",
            "Locks/Observe {name:otherfree}",
            "Locks/Await {name:otherheld,until:FREE,wait_millis:-1}",
            "Services/Subscribe {service:other}",
            "Configs/Watch {add:[{namespace:{application:other,name:application}}]}",
            "Messaging/Consume {topic:othertopic,group:othergroup,more_messages:1,more_bytes:1000}",
            "Transactions/Participate {participant:otherworker,concurrency:1}");

    private static final String MAPS = "/api/v1/namespaces/other/configmaps";

    /// Where a client can send a secret.
    enum Form {
        PASSWORD,
        BEARER,
        /// `user:password` in the place of a bearer token.
        BASIC,
        CONSUL,
        KUBERNETES,
        APOLLO,
        ROCKETMQ
    }

    enum Kind {
        /// It is refused as soon as access has ended.
        REQUEST,
        /// The member ends it soon after access has ended, and not otherwise.
        STREAM,
        /// The member ends it soon after access has ended, and also when it has a result.
        POLL
    }

    /// @param state sends a request, or returns whether the call is open and what it has received
    record Use(String protocol, String name, Kind kind, Callable<Wire.Reply> state) {}

    private final SecuredCluster cluster;
    private final Wires wires;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<AutoCloseable> opened = new ArrayList<>();

    LoginUses(SecuredCluster cluster) {
        this.cluster = cluster;
        this.wires = new Wires(cluster);
    }

    Wire.Reply send(String protocol, String request, String secret) throws Exception {
        cluster.secrets.put(OTHER_TEAM, secret);
        return wires.of(protocol, request).send(Wires.expand(request.replace('\'', '"'), Map.of()), OTHER_TEAM);
    }

    /// Sends a request that must succeed, and returns a field of its response.
    String field(String name, String protocol, String request, String secret) throws Exception {
        Wire.Reply reply = send(protocol, request, secret);
        assertThat(reply.isOk()).as(request + ": " + reply.text()).isTrue();
        return reply.text().replaceFirst("(?s).*\"" + name + "\": ?\"([^\"]+).*", "$1");
    }

    void asRoot(String protocol, String request) throws Exception {
        field("", protocol, request, cluster.token(VICTIM));
    }

    void createData() throws Exception {
        asRoot("nacos", "POST /nacos/v1/cs/configs?dataId=file&group=other&content=a");
        asRoot("native", "Messaging/SaveTopic {topic:{name:othertopic}}");
        asRoot("native", "Messaging/SaveGroup {group:{name:othergroup}}");
        asRoot("terraform", "POST /terraform/state/other {'serial':1,'lineage':'a'}");
        asRoot("consul", "PUT /v1/acl/policy {'Name':'all','Rules':'key_prefix \\'\\' { policy = \\'write\\' }'}");
        asRoot("kubernetes", "POST /api/v1/namespaces {'metadata':{'name':'other'}}");
        asRoot("kubernetes", "POST " + MAPS + " {'metadata':{'name':'map'}}");
        asRoot("kubernetes", "POST /api/v1/namespaces/other/serviceaccounts {'metadata':{'name':'job'}}");
        asRoot(
                "kubernetes",
                "POST /api/v1/namespaces/other/pods {'metadata':{'name':'job'},"
                        + "'spec':{'serviceAccountName':'job','containers':[{'name':'a','image':'a'}]}}");
        asRoot(
                "kubernetes",
                "POST /apis/rbac.authorization.k8s.io/v1/namespaces/other/rolebindings {'metadata':{'name':'job'},"
                        + "'roleRef':{'kind':'ClusterRole','name':'view'},"
                        + "'subjects':[{'kind':'ServiceAccount','name':'job'}]}");
        String session = field("session", "native", "Sessions/Open {ttl_seconds:600}", cluster.token(VICTIM));
        asRoot(
                "native",
                "Locks/Acquire {claimant:{session:'" + session + "',owner:a},request:1,resources:[{name:otherheld}]}");
    }

    /// Changes the data for which the open calls wait.
    void write(String value) throws Exception {
        asRoot("etcd", "KV/Put {key:<otherwatched>,value:<" + value + ">}");
        asRoot("consul", "PUT /v1/kv/otherwatched " + value);
        asRoot("kubernetes", "PUT " + MAPS + "/map {'metadata':{'name':'map'},'data':{'a':'" + value + "'}}");
        asRoot(
                "native",
                "Configs/Publish {configs:[{namespace:{application:other,name:application},file:{text:'a=" + value
                        + "'}}]}");
    }

    /// Opens all connections and calls that accept a secret in this form.
    List<Use> open(Form form, String secret) throws Exception {
        return switch (form) {
            case PASSWORD -> connections(secret);
            case BEARER -> bearers(secret);
            case BASIC ->
                List.of(
                        request("terraform", "GET /terraform/state/other", secret),
                        request("spring", "GET /config/other/default", secret));
            case CONSUL ->
                List.of(
                        request("consul", "GET /v1/kv/otherwatched", secret),
                        poll(
                                "consul",
                                "/v1/kv/otherwatched?index=" + cluster.store().revision(),
                                bearer(secret)));
            case KUBERNETES ->
                List.of(
                        request("kubernetes", "GET " + MAPS, secret),
                        poll("kubernetes", MAPS + "?watch=true", bearer(secret)));
            case APOLLO -> {
                String target = "/notifications/v2?appId=other&cluster=default&notifications="
                        + "%5B%7B%22namespaceName%22:%22absent%22,%22notificationId%22:-1%7D%5D";
                yield List.of(
                        request("apollo", "GET /configs/other/default/application", secret),
                        poll("apollo", target, Signature.buildHttpHeaders("http://a" + target, "other", secret)));
            }
            case ROCKETMQ ->
                List.of(
                        request("rocketmq", "classic ROUTE {topic:othertopic}", secret),
                        stream(
                                "rocketmq",
                                "MessagingService/Telemetry {settings:{client_type:PRODUCER,publishing:{}}}",
                                secret));
        };
    }

    private List<Use> bearers(String secret) throws Exception {
        var uses = new ArrayList<>(List.of(
                request("etcd", "KV/Put {key:<other>}", secret),
                request("native", "Locks/Look {name:other}", secret),
                request("nacos", "ConfigQueryRequest {'dataId':'file','group':'other'}", secret),
                request("nacos", "GET /nacos/v1/cs/configs?dataId=file&group=other", secret)));
        for (String call : OPEN_CALLS) {
            uses.add(stream("native", call, secret));
        }
        return uses;
    }

    private List<Use> connections(String password) throws IOException {
        var redis = new RespClient(cluster.port("redis"));
        var zooKeeper = new ZooKeeperWire(cluster.port("zookeeper"));
        opened.addAll(List.of(redis, zooKeeper));
        redis.call("AUTH", "other", password);
        zooKeeper.send("AUTH 0 digest other:" + password, ANONYMOUS);
        return List.of(
                new Use("redis", "SET", Kind.REQUEST, () -> {
                    String reply = redis.run("SET other a");
                    return new Wire.Reply(reply.equals("+OK"), reply);
                }),
                new Use("zookeeper", "read", Kind.REQUEST, () -> zooKeeper.send("GET_DATA / false", ANONYMOUS)),
                new Use("zookeeper", "write", Kind.REQUEST, () -> zooKeeper.send("CREATE /other a acl 2", ANONYMOUS)),
                new Use("zookeeper", "connection", Kind.STREAM, () -> {
                    // Any response shows that the connection is open.
                    return new Wire.Reply(
                            true, zooKeeper.send("PING", ANONYMOUS).text());
                }));
    }

    Use request(String protocol, String request, String secret) {
        return new Use(protocol, request, Kind.REQUEST, () -> send(protocol, request, secret));
    }

    private Use stream(String protocol, String request, String secret) throws Exception {
        cluster.secrets.put(OTHER_TEAM, secret);
        var call = ((GrpcWire) wires.of(protocol, request)).open(Wires.expand(request, Map.of()), OTHER_TEAM);
        opened.add(call);
        return new Use(protocol, request.split(" ", 2)[0], Kind.STREAM, () -> {
            var replies = List.copyOf(call.replies());
            return new Wire.Reply(
                    replies.stream()
                            .allMatch(each -> each.isOk() && !each.text().startsWith("Status{")),
                    replies.toString());
        });
    }

    private static Map<String, String> bearer(String secret) {
        return Map.of("Authorization", "Bearer " + secret);
    }

    private Use poll(String protocol, String target, Map<String, String> headers) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + cluster.port(protocol) + target));
        headers.forEach(request::header);
        var response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
        return new Use(
                protocol,
                target,
                Kind.POLL,
                () -> response.isDone() ? new Wire.Reply(false, response.join().body()) : new Wire.Reply(true, ""));
    }

    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        http.shutdownNow();
        wires.close();
    }
}
