package io.althing.acceptance.hostile;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.althing.acceptance.MetricsScrape;
import io.althing.acceptance.Requests;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.etcd.jetcd.api.AuthDisableRequest;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients that use too much of a limited resource. Each limit has an error that names it, other
/// clients are served meanwhile, and afterwards the member returns to normal.
class HostileLoadTest {
    private static final double MEMORY_BYTES_MAX = 900e6;
    private static final byte[] GREETING = greeting();

    /// The limits depend on the heap, so a small one needs fewer requests.
    private static final String HEAP = "-Xmx64m";

    @TempDir
    static Path sharedRoot;

    @TempDir
    Path root;

    /// One member, for tests that leave nothing behind.
    private static TestCluster shared;

    private TestCluster cluster = shared;
    private final List<ManagedChannel> channels = new ArrayList<>();

    private static byte[] greeting() {
        return ByteBuffer.allocate(33)
                .put("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII))
                .put(RawConnection.frame(0, 4, 0, 0))
                .array();
    }

    @BeforeAll
    static void startShared() throws IOException {
        shared = TestCluster.ofProcesses(sharedRoot, 1, "--bcrypt-cost=4");
        shared.withJvmOptions(HEAP);
        shared.startAll();
    }

    @AfterAll
    static void stopShared() {
        shared.close();
    }

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        if (cluster != shared) {
            cluster.close();
        }
    }

    private ManagedChannel connect() {
        channels.add(Requests.connect(cluster.clientPort(0)));
        return channels.getLast();
    }

    /// Sends a write and a read on an existing or a new connection.
    private void otherClientsAreServed(ManagedChannel channel) {
        var kv = Requests.of(KVGrpc.newBlockingStub(channel));
        String value = Long.toString(System.nanoTime());
        kv.put(Requests.pair("good", value).build());
        assertThat(kv.range(Requests.get("good").build()).getKvs(0).getValue().toStringUtf8())
                .isEqualTo(value);
        assertThat(scrape().value("process_resident_memory_bytes")).isLessThan(MEMORY_BYTES_MAX);
    }

    private MetricsScrape scrape() {
        return new MetricsScrape(cluster.metrics(0));
    }

    /// Counts created and refused watchers, the latter by reason.
    private static final class Answers implements StreamObserver<WatchResponse> {
        final AtomicInteger created = new AtomicInteger();
        final AtomicInteger refused = new AtomicInteger();
        final Map<String, Boolean> reasons = new ConcurrentHashMap<>();
        volatile Throwable failure;

        int count() {
            assertThat(failure).as("the error of the stream").isNull();
            return created.get() + refused.get();
        }

        @Override
        public void onNext(WatchResponse answer) {
            if (answer.getCanceled()) {
                refused.incrementAndGet();
                reasons.put(answer.getCancelReason(), true);
            } else if (answer.getCreated()) {
                created.incrementAndGet();
            }
        }

        @Override
        public void onError(Throwable cause) {
            failure = cause;
        }

        @Override
        public void onCompleted() {}
    }

    private static WatchRequest watch(String key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(Requests.bytes(key)))
                .build();
    }

    /// Half of them watch one key, which makes their removal most expensive.
    @Test
    void watchersAreLimitedAndReleased() {
        ManagedChannel good = connect();
        otherClientsAreServed(good);
        ManagedChannel attacker = connect();
        Answers answers = new Answers();
        int streams = 4;
        int each = 7_000;
        for (int i = 0; i < streams; i++) {
            StreamObserver<WatchRequest> stream = WatchGrpc.newStub(attacker).watch(answers);
            for (int j = 0; j < each; j++) {
                stream.onNext(watch(j % 2 == 0 ? "good" : "key " + i + " " + j));
            }
        }
        Polling.await("all have a response", () -> answers.created.get() + answers.refused.get() == streams * each);
        assertThat(answers.reasons).containsOnlyKeys("althing: too many watchers on this member; it needs more memory");
        assertThat(answers.created.get()).isGreaterThan(10_000);
        otherClientsAreServed(good);
        attacker.shutdownNow();
        Polling.await("all watchers are closed", () -> scrape().value("etcd_debugging_mvcc_watcher_total") == 0);
        Answers later = new Answers();
        WatchGrpc.newStub(good).watch(later).onNext(watch("good"));
        Polling.await("one is created again", () -> later.created.get() == 1);
        otherClientsAreServed(good);
    }

    /// Returns the number of outcomes by error text; empty for success.
    private static Map<String, AtomicInteger> flood(int count, int atOnce, Supplier<ListenableFuture<?>> call) {
        Map<String, AtomicInteger> outcomes = new ConcurrentHashMap<>();
        Semaphore open = new Semaphore(atOnce);
        for (int i = 0; i < count; i++) {
            open.acquireUninterruptibly();
            Futures.addCallback(
                    call.get(),
                    new FutureCallback<Object>() {
                        @Override
                        public void onSuccess(Object result) {
                            count("");
                        }

                        @Override
                        public void onFailure(Throwable cause) {
                            count(String.valueOf(cause.getMessage()));
                        }

                        private void count(String outcome) {
                            outcomes.computeIfAbsent(outcome, any -> new AtomicInteger())
                                    .incrementAndGet();
                            open.release();
                        }
                    },
                    Runnable::run);
        }
        open.acquireUninterruptibly(atOnce);
        return outcomes;
    }

    private static ListenableFuture<?> grant(ManagedChannel channel, long ttlSeconds) {
        return LeaseGrpc.newFutureStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build());
    }

    @Test
    @Tag("thorough")
    void leasesAreLimited() throws IOException {
        cluster = TestCluster.ofProcesses(root, 1);
        cluster.withJvmOptions(HEAP);
        cluster.startAll();
        ManagedChannel good = connect();
        ManagedChannel attacker = connect();
        Map<String, AtomicInteger> outcomes = flood(47_000, 2_000, () -> grant(attacker, 3600));
        assertThat(outcomes)
                .containsOnlyKeys(
                        "",
                        "RESOURCE_EXHAUSTED: althing: too many leases; revoke some, "
                                + "grant fewer to more keys, or give the members more memory");
        assertThat(outcomes.get("").get()).isGreaterThan(30_000);
        otherClientsAreServed(good);
    }

    @Test
    void manyShortLeasesExpireWithoutDelayingOthers() {
        ManagedChannel good = connect();
        ManagedChannel attacker = connect();
        int count = 5_000;
        double before = scrape().value("etcd_debugging_lease_revoked_total");
        assertThat(flood(count, 2_000, () -> grant(attacker, 1))).containsOnlyKeys("");
        otherClientsAreServed(good);
        Polling.await("all have expired", () -> scrape().value("etcd_debugging_lease_revoked_total") == before + count);
        otherClientsAreServed(good);
    }

    @Test
    @Tag("thorough")
    void writesWithoutAMajorityAreRefusedWhenTooManyWait() throws IOException {
        cluster = TestCluster.ofProcesses(root, 2).startAll();
        cluster.kill(1);
        ManagedChannel attacker = connect();
        PutRequest large = PutRequest.newBuilder()
                .setKey(Requests.bytes("flood"))
                .setValue(ByteString.copyFrom(new byte[1 << 20]))
                .build();
        Map<String, AtomicInteger> outcomes =
                flood(150, 150, () -> KVGrpc.newFutureStub(attacker).put(large));
        assertThat(outcomes)
                .containsKey("RESOURCE_EXHAUSTED: etcdserver: too many requests")
                .doesNotContainKey("");
        cluster.restart(1);
        cluster.awaitServing(1);
        otherClientsAreServed(connect());
    }

    @Test
    void idleConnectionsOfOneAddressDoNotBlockOthers() throws IOException {
        ManagedChannel good = connect();
        otherClientsAreServed(good);
        List<RawConnection> idle = new ArrayList<>();
        int port = cluster.clientPort(0);
        try {
            int refused = 0;
            for (int i = 0; i < 3_000 && refused == 0; i++) {
                RawConnection connection = new RawConnection("127.0.0.7", port);
                idle.add(connection.send(GREETING));
                refused += connection.isGreeted() ? 0 : 1;
            }
            assertThat(refused).as("after " + idle.size()).isEqualTo(1);
            assertThat(idle.size()).isGreaterThan(100);
            assertThat(cluster.logs()).contains("event=connection_refused from=127.0.0.7");
            otherClientsAreServed(good);
            otherClientsAreServed(connect());
        } finally {
            for (RawConnection connection : idle) {
                connection.close();
            }
        }
        Polling.await("connections are accepted again", () -> {
            try (RawConnection again = new RawConnection("127.0.0.7", port)) {
                return again.send(GREETING).isGreeted();
            } catch (IOException e) {
                return false;
            }
        });
    }

    private static Status login(ManagedChannel channel, String user, String password) {
        StatusRuntimeException refusal = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> Requests.of(AuthGrpc.newBlockingStub(channel))
                        .authenticate(AuthenticateRequest.newBuilder()
                                .setName(user)
                                .setPassword(password)
                                .build()));
        return refusal == null ? Status.OK : refusal.getStatus();
    }

    private String loginByGateway(String from) throws IOException {
        String body = "{\"name\":\"root\",\"password\":\"secret\"}";
        try (RawConnection connection = new RawConnection(from, cluster.clientPort(0))) {
            String request =
                    "POST /v3/auth/authenticate HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: "
                            + body.length() + "\r\n\r\n" + body;
            return new String(connection.send(request.getBytes(US_ASCII)).awaitClosed(10_000), US_ASCII);
        }
    }

    @Test
    void guessingPasswordsIsDelayedPerAddress() throws IOException {
        ManagedChannel channel = connect();
        var auth = Requests.of(AuthGrpc.newBlockingStub(channel));
        auth.userAdd(AuthUserAddRequest.newBuilder()
                .setName("root")
                .setPassword("secret")
                .build());
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build());
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
        assertThat(login(channel, "root", "secret").getCode()).isEqualTo(Status.Code.OK);
        for (String user : List.of("root", "unknown")) {
            for (int i = 0; i < 5; i++) {
                assertThat(login(channel, user, "guess " + i).getDescription())
                        .isEqualTo("etcdserver: authentication failed, invalid user ID or password");
            }
            // The delay doubles with each failure, so soon an attempt comes too early.
            Polling.await(
                    "too many guesses",
                    () -> login(channel, user, "guess").getCode() == Status.Code.RESOURCE_EXHAUSTED);
        }
        String answer = loginByGateway("127.0.0.9");
        assertThat(answer).startsWith("HTTP/1.1 200").contains("\"token\":");
        Polling.await(
                "the right password is accepted after the delay",
                () -> login(channel, "root", "secret").isOk());
        Metadata token = new Metadata();
        token.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                answer.replaceFirst("(?s).*\"token\": ?\"([^\"]+)\".*", "$1"));
        auth.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
                .authDisable(AuthDisableRequest.getDefaultInstance());
    }

    private static Answers watchAs(ManagedChannel channel, String user, int count) {
        var login =
                AuthenticateRequest.newBuilder().setName(user).setPassword("p").build();
        var token = new Metadata();
        token.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                Requests.of(AuthGrpc.newBlockingStub(channel))
                        .authenticate(login)
                        .getToken());
        var answers = new Answers();
        var stream = WatchGrpc.newStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
                .watch(answers);
        for (int i = 0; i < count; i++) {
            stream.onNext(watch("key"));
        }
        // The member handles one request at a time, so the duration of all depends on the load of the machine.
        for (int seen = 0; seen < count; seen = answers.count()) {
            int before = seen;
            Polling.await("a further watcher has a response", () -> answers.count() > before);
        }
        return answers;
    }

    @Test
    @Tag("thorough")
    void aUserWithoutLimitsLeavesWatchersForOthers() throws IOException {
        cluster = TestCluster.ofProcesses(root, 1, "--bcrypt-cost=4");
        cluster.withJvmOptions(HEAP);
        cluster.startAll();
        var auth = Requests.of(AuthGrpc.newBlockingStub(connect()));
        for (String user : List.of("root", "eve")) {
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName(user)
                    .setPassword("p")
                    .build());
            auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(user)
                    .setRole("root")
                    .build());
        }
        auth.authEnable(AuthEnableRequest.getDefaultInstance());

        assertThat(watchAs(connect(), "eve", 22_000).refused).hasPositiveValue();
        assertThat(watchAs(connect(), "root", 100).created).hasValue(100);
    }
}
