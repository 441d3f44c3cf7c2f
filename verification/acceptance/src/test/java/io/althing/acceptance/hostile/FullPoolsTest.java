package io.althing.acceptance.hostile;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.althing.acceptance.Requests;
import io.althing.client.Althing;
import io.althing.store.memory.HeapShare;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One user, Eve, fills all memory of a member with the smallest supported heap. Another user, Ann,
/// is served meanwhile. The member's JVM exits if it runs out of memory.
@Tag("thorough")
class FullPoolsTest {
    /// A little more than half of a region of the G1 collector, which then wastes the most memory.
    /// The member has small regions here, because the default limit for requests is below 2 MiB.
    private static final int VALUE_BYTES = 600_000;

    private static final ByteString VALUE = ByteString.copyFrom(new byte[VALUE_BYTES]);
    private static final int LARGE_KEYS = 20;

    /// A connection with more unread responses would be closed after a minute on a slow machine.
    private static final int CALLS_PER_CONNECTION = 12;

    @TempDir
    Path root;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private TestCluster cluster;
    private String eve;
    private Channel ann;

    @AfterEach
    void stop() throws Exception {
        disconnectEve();
        cluster.close();
    }

    @Test
    void aMemberWhosePoolsAreAllFullKeepsServing() throws Exception {
        String heap = (HeapShare.SUPPORTED_HEAP_BYTES_MIN >> 20) + "m";
        cluster = TestCluster.ofProcesses(root, 1, "--bcrypt-cost=4", "--auth-token-ttl=3600")
                .withProtocols("kubernetes", "redis")
                // With a fixed heap, the member keeps its caches full.
                .withJvmOptions("-Xms" + heap, "-Xmx" + heap, "-XX:G1HeapRegionSize=1m");
        cluster.startAll();
        fillKubernetes();
        ManagedChannel annsConnection = Requests.connect(cluster.clientPort(0));
        try {
            ann = as(addUsers(annsConnection), annsConnection);
            // Ann's connection holds memory for the longest time, but Eve holds more.
            start(
                    ann,
                    WatchGrpc.getWatchMethod(),
                    watch(VALUE.substring(0, 100_000)).build());
            fillCaches();
            openUnreadWatches();
            fillResident();
            fillRequests();
            fillOutbound();
            // Leave memory for the flood, which needs these pools too.
            fillConnections(0.55);
            fillInbound(0.5);
            floodWithWrites();
            fillInbound(1);
            fillConnections(0.85);

            String metrics = cluster.metrics(0);
            for (String name : List.of("resident", "requests", "clients", "direct")) {
                assertThat(fill(metrics, "class_", name)).as(name).isBetween(0.75, 1.0);
            }
            // The caches evict before they are full.
            assertThat(fill(metrics, "class_", "caches")).isBetween(0.3, 1.0);
            assertAnnIsServed();

            fillConnections(1);
            assertThat(cluster.metric(0, "althing_client_connections_evicted_total"))
                    .isPositive();
            assertAnnIsServed();

            disconnectEve();
            for (String pool : List.of("watches", "answers", "work", "writes", "inbound", "outbound")) {
                Polling.await(pool + " is free", () -> fill(cluster.metrics(0), "", pool) < 0.01);
            }
            assertAnnIsServed();
            assertThat(figure(cluster.metrics(0), "held_bytes", "watches"))
                    .as("Ann's first watch is still open")
                    .isGreaterThan(200_000);
            assertThat(cluster.logs()).doesNotContain("OutOfMemory", "heap_too_small");
        } finally {
            annsConnection.shutdownNow();
        }
    }

    private void assertAnnIsServed() {
        var kv = KVGrpc.newBlockingStub(ann).withDeadlineAfter(60, TimeUnit.SECONDS);
        long lease = LeaseGrpc.newBlockingStub(ann)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();
        long revision = kv.put(
                        Requests.pair("ann", "x".repeat(1_000)).setLease(lease).build())
                .getHeader()
                .getRevision();
        assertThat(kv.range(Requests.get("ann").build()).getKvs(0).getLease()).isEqualTo(lease);
        var call = ann.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS));
        var watch = watch(Requests.bytes("ann"));
        watch.getCreateRequestBuilder().setStartRevision(revision);
        var responses = ClientCalls.blockingServerStreamingCall(call, watch.build());
        assertThat(responses.next()).extracting(WatchResponse::getCancelReason).isEqualTo("");
        assertThat(responses.next().getEvents(0).getKv().getLease()).isEqualTo(lease);
        call.cancel("the event has arrived", null);
    }

    /// Roles stay parsed in every member, and pods in the cache of the controllers.
    private void fillKubernetes() throws Exception {
        String values = String.join(",", Collections.nCopies(30_000, "'a'"));
        try (HttpClient http = HttpClient.newHttpClient()) {
            for (int i = 0; i < 6; i++) {
                create(
                        http,
                        "/apis/rbac.authorization.k8s.io/v1/clusterroles",
                        "{'metadata':{'name':'r" + i + "'},'rules':[{'apiGroups':[''],'resources':['pods'],"
                                + "'verbs':['get'],'resourceNames':[" + values + "]}]}");
                create(
                        http,
                        "/api/v1/namespaces/default/pods",
                        "{'metadata':{'name':'p" + i + "'},'spec':{'containers':[{'name':'c','image':'i','args':["
                                + values + "]}]}}");
            }
        }
        Polling.await("the pods are cached", () -> fill(cluster.metrics(0), "", "kubernetes_cache") > 0.7);
    }

    private void create(HttpClient http, String path, String json) {
        var request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + cluster.protocolPort(0, "kubernetes") + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        // A new cluster refuses pods until it has created the namespace and its service account.
        Polling.await(
                path + " is created",
                () -> List.of(201, 409)
                        .contains(http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                                .join()
                                .statusCode()));
    }

    /// Logs Eve in, and returns Ann's token.
    private String addUsers(Channel channel) {
        try (Althing anonymous = cluster.connect()) {
            for (String user : List.of("eve", "ann")) {
                anonymous.access().addUser(user, "p").await();
                anonymous.access().grantRole(user, "root").await();
            }
        }
        cluster.enableAuthentication("p");
        var auth = Requests.of(AuthGrpc.newBlockingStub(channel));
        var login = AuthenticateRequest.newBuilder().setPassword("p");
        eve = auth.authenticate(login.setName("eve").build()).getToken();
        return auth.authenticate(login.setName("ann").build()).getToken();
    }

    /// Long keys fill the pages of the index, and large values the history of a watcher that does
    /// not read.
    private void fillCaches() {
        var everything = watch(Requests.bytes("large"));
        everything.getCreateRequestBuilder().setRangeEnd(Requests.bytes("m"));
        start(connectEve(), WatchGrpc.getWatchMethod(), everything.build());
        var kv = KVGrpc.newBlockingStub(connectEve());
        for (int i = 0; i < 60; i++) {
            var puts = Requests.txn();
            for (int j = 0; j < 30; j++) {
                puts.addSuccess(Requests.put("small " + i + " " + j + "k".repeat(20_000), "v"));
            }
            kv.txn(puts.build());
        }
        for (int i = 0; i < LARGE_KEYS; i++) {
            kv.put(large(i));
        }
    }

    private void fillResident() {
        var leases = LeaseGrpc.newFutureStub(connectEve());
        var grant = LeaseGrantRequest.newBuilder().setTTL(3_600).build();
        awaitAll(Stream.generate(() -> leases.leaseGrant(grant)).limit(500).toList());
        // Each stream holds less than 1/32 of the pool, so that only the limit for users applies.
        fillUntil("watches", 1, 7_000_000, () -> {
            Channel channel = connectEve();
            for (int stream = 0; stream < 4; stream++) {
                var call = start(
                        channel,
                        WatchGrpc.getWatchMethod(),
                        watch(VALUE.substring(0, 1)).build());
                call.request(Integer.MAX_VALUE);
                for (int i = 0; i < 20; i++) {
                    String name = opened.size() + " " + stream + " " + i;
                    call.sendMessage(watch(Requests.bytes(name).concat(VALUE.substring(0, 50_000)))
                            .build());
                }
            }
        });
    }

    private void fillRequests() {
        String body = "{\"create_request\":{\"key\":\"" + Base64.getEncoder().encodeToString(VALUE.toByteArray())
                + "\",\"start_revision\":-1}}";
        for (int i = 0; i < 8; i++) {
            String head = "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nAuthorization: " + eve + "\r\nContent-Length: "
                    + body.length() + "\r\n\r\n";
            assertThat(connectRaw("127.0.0.1", cluster.clientPort(0))
                            .send((head + body).getBytes(US_ASCII))
                            .isGreeted())
                    .isTrue();
        }
        fillUntil("answers", 1, 10 * VALUE_BYTES, () -> {
            Channel channel = connectEve();
            for (int i = 0; i < CALLS_PER_CONNECTION; i++) {
                start(
                                channel,
                                KVGrpc.getRangeMethod(),
                                Requests.get("large " + i).build())
                        .halfClose();
            }
        });
    }

    /// A connection keeps the commands of an open Redis transaction.
    private void fillConnections(double fraction) {
        byte[] transaction = ("AUTH eve p\r\nMULTI\r\n*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$" + VALUE_BYTES + "\r\n"
                        + "v".repeat(VALUE_BYTES) + "\r\n")
                .getBytes(US_ASCII);
        fillUntil("connections", fraction, 8 * VALUE_BYTES, () -> {
            for (int i = 0; i < 10; i++) {
                connectRaw("127.0.0.1", cluster.protocolPort(0, "redis")).send(transaction);
            }
        });
    }

    private void fillInbound(double fraction) {
        byte[] call = unendingCall();
        fillUntil("inbound", fraction, 12_000_000, () -> {
            for (int i = 0; i < 15; i++) {
                connectRaw("127.0.0.7", cluster.clientPort(0)).send(call);
            }
        });
    }

    private void openUnreadWatches() {
        for (int connection = 0; connection < 8; connection++) {
            Channel channel = connectEve();
            for (int i = 0; i < CALLS_PER_CONNECTION; i++) {
                start(
                        channel,
                        WatchGrpc.getWatchMethod(),
                        watch(Requests.bytes("unread")).build());
            }
        }
        Polling.await(
                "the watches are open",
                () -> cluster.metric(0, "etcd_debugging_mvcc_watcher_total") >= 8 * CALLS_PER_CONNECTION + 2);
    }

    /// The unread responses already fill more than half of this pool.
    private void fillOutbound() {
        KVGrpc.newBlockingStub(connectEve())
                .put(Requests.pair("unread", "").setValue(VALUE).build());
        Polling.await("the events wait", () -> fill(cluster.metrics(0), "", "outbound") > 0.8);
    }

    /// Writes and the log hold memory only for a moment, so Ann is served during the flood.
    private void floodWithWrites() {
        List<ListenableFuture<?>> puts = new ArrayList<>();
        for (int connection = 0; connection < 4; connection++) {
            var kv = KVGrpc.newFutureStub(connectEve());
            for (int i = 0; i < 12; i++) {
                puts.add(kv.put(large(LARGE_KEYS - 1)));
            }
        }
        do {
            assertAnnIsServed();
        } while (!puts.stream().allMatch(ListenableFuture::isDone));
    }

    /// Returns the bytes of a connection that sends a large unary request, but never ends its call.
    private byte[] unendingCall() {
        var headers = new ByteArrayOutputStream();
        for (String header : List.of(
                ":method=POST",
                ":scheme=http",
                ":path=/etcdserverpb.KV/Put",
                ":authority=localhost",
                "content-type=application/grpc",
                "te=trailers",
                "token=" + eve)) {
            headers.write(0);
            for (String text : header.split("=", 2)) {
                // HPACK continues a length of 127 or more in a second byte.
                headers.write(Math.min(text.length(), 127));
                if (text.length() >= 127) {
                    headers.write(text.length() - 127);
                }
                headers.writeBytes(text.getBytes(US_ASCII));
            }
        }
        var out = new ByteArrayOutputStream();
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        out.writeBytes(RawConnection.frame(0, 4, 0, 0));
        out.writeBytes(RawConnection.frame(0, 4, 1, 0));
        out.writeBytes(RawConnection.frame(headers.size(), 1, 4, 1));
        out.writeBytes(headers.toByteArray());
        for (int i = 0; i < 60; i++) {
            out.writeBytes(RawConnection.frame(16_000, 0, 0, 1));
            out.writeBytes(
                    ByteBuffer.allocate(16_000).putInt(1, 60 * 16_000 - 5).array());
        }
        return out.toByteArray();
    }

    /// Repeats a step until a pool is filled to a fraction of its size, or has refused memory.
    ///
    /// @param stepBytes the least that one step adds to the pool
    private void fillUntil(String pool, double fraction, long stepBytes, Runnable step) {
        double refusedBefore = figure(cluster.metrics(0), "refused_total", pool);
        for (String metrics = cluster.metrics(0);
                fill(metrics, "", pool) < fraction && figure(metrics, "refused_total", pool) == refusedBefore;
                metrics = cluster.metrics(0)) {
            assertThat(opened).as("the connections that fill " + pool).hasSizeLessThan(1_000);
            double before = figure(metrics, "held_bytes", pool);
            step.run();
            // This only paces the steps, so that they do not overfill the pool.
            Polling.isTrueWithin(Duration.ofSeconds(20), () -> {
                String now = cluster.metrics(0);
                return figure(now, "held_bytes", pool) > before + stepBytes
                        || figure(now, "refused_total", pool) > refusedBefore;
            });
        }
    }

    /// @param prefix `class_` for a class, and empty for a pool
    private static double fill(String metrics, String prefix, String name) {
        return figure(metrics, prefix + "held_bytes", name) / figure(metrics, prefix + "max_bytes", name);
    }

    private static double figure(String metrics, String suffix, String name) {
        var sample = Pattern.compile("\nalthing_budget_" + suffix + "\\{\\w+=\"" + name + "\"} (\\S+)")
                .matcher(metrics);
        assertThat(sample.find()).as(suffix + " of " + name).isTrue();
        return Double.parseDouble(sample.group(1));
    }

    private static PutRequest large(int number) {
        return Requests.pair("large " + number, "").setValue(VALUE).build();
    }

    private static WatchRequest.Builder watch(ByteString key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key));
    }

    /// Starts a call and sends one request. The call reads no response.
    private static <Q, A> ClientCall<Q, A> start(Channel channel, MethodDescriptor<Q, A> method, Q request) {
        ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(request);
        return call;
    }

    private static void awaitAll(List<? extends ListenableFuture<?>> calls) {
        Polling.await("all calls have ended", () -> calls.stream().allMatch(ListenableFuture::isDone));
    }

    /// The small window leaves unread responses in the member, and not in this process.
    private Channel connectEve() {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", cluster.clientPort(0))
                .usePlaintext()
                .flowControlWindow(64 << 10)
                .build();
        opened.add(channel::shutdownNow);
        return as(eve, channel);
    }

    private RawConnection connectRaw(String from, int port) {
        try {
            var connection = new RawConnection(from, port);
            opened.add(connection);
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Channel as(String token, Channel channel) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private void disconnectEve() throws Exception {
        while (!opened.isEmpty()) {
            opened.removeLast().close();
        }
    }
}
