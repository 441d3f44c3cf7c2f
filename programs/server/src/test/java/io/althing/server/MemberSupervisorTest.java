package io.althing.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.environment.Environment;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.server.bootstrap.DiskProbe;
import io.althing.server.config.ServerConfig;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class MemberSupervisorTest {
    private static final Duration INTERVAL = Duration.ofMillis(50);

    @TempDir
    Path root;

    private final List<String> halts = new CopyOnWriteArrayList<>();
    private final FatalErrorHandler processHalt = (reason, _) -> halts.add(reason);
    private final BlockingQueue<AlthingServer> started = new LinkedBlockingQueue<>();
    private final AtomicInteger attempts = new AtomicInteger();
    private volatile boolean failsSyncs;
    private List<Integer> ports;

    @Test
    @Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aLeaderWhoseDiskFailsWithdrawsAndReturnsByItself() throws Exception {
        ports = new ArrayList<>();
        while (ports.size() < 6) {
            ports.add(TestPorts.take());
        }
        var supervisor = new MemberSupervisor(config(0), INTERVAL, processHalt, this::withFaultyDisk, started::add);
        var supervision = new FutureTask<Void>(() -> {
            supervisor.run();
            return null;
        });
        try (AlthingServer second = AlthingServer.start(config(1), processHalt);
                AlthingServer third = AlthingServer.start(config(2), processHalt);
                supervisor) {
            supervisor.start();
            Thread.ofPlatform().start(supervision);
            Member sick = started.take().member();
            long id = sick.status().memberId();
            await(() -> isPut(sick, "before"));
            await(() -> {
                second.member().transferLeadership(id);
                third.member().transferLeadership(id);
                return sick.status().leaderId() == id;
            });

            failsSyncs = true;
            await(() -> isPut(second.member(), "trigger") && attempts.get() > 2);
            await(() -> get("/readyz").matches("(?s)HTTP/1.1 503.*disk has failed.*"));
            await(() -> get("/livez").startsWith("HTTP/1.1 200"));
            await(() -> get("/metrics").contains("althing_disk_state{state=\"failed\"} 1"));
            await(() -> isPut(second.member(), "meanwhile"));
            assertThat(isPut(sick, "refused")).isFalse();
            assertThat(started).isEmpty();

            failsSyncs = false;
            Member returned = started.take().member();
            await(() -> get("/readyz").startsWith("HTTP/1.1 200"));
            assertThat(returned.status().memberId()).isEqualTo(id);
            await(() -> has(returned, "before") && has(returned, "meanwhile"));
            assertThat(halts).isEmpty();
        }
        supervision.get();
    }

    @Test
    void aMemberDoesNotReturnToAnEmptyMountPoint() throws Exception {
        ports = List.of(1, 2, 3, 4, 5, 6);
        Files.createDirectories(root.resolve("m0").resolve("journal"));

        assertThat(new DiskProbe(config(0)).check(List.of()).cause()).contains("is its disk mounted?");
    }

    private ServerConfig config(int member) throws Exception {
        return ServerConfig.of(List.of(
                "--name=m" + member,
                "--data-dir=" + root.resolve("m" + member),
                "--listen-client-urls=" + url(3 + member),
                "--advertise-client-urls=" + url(3 + member),
                "--listen-peer-urls=" + url(member),
                "--initial-advertise-peer-urls=" + url(member),
                "--initial-cluster=m0=" + url(0) + ",m1=" + url(1) + ",m2=" + url(2)));
    }

    private String url(int port) {
        return "http://127.0.0.1:" + ports.get(port);
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
    }

    private static boolean isPut(Member member, String key) {
        var outcome = new CompletableFuture<Outcome<CommandResult>>();
        member.write(new Command.Put(Bytes.utf8(key), Bytes.utf8("v"), 0, false, false, false), outcome::complete);
        return outcome.join() instanceof Outcome.Answered<CommandResult>(CommandResult.Put _);
    }

    private static boolean has(Member member, String key) {
        var outcome = new CompletableFuture<Outcome<CommandResult>>();
        member.read(RangeQuery.of(KeyRange.single(Bytes.utf8(key))), outcome::complete);
        return outcome.join() instanceof Outcome.Answered<CommandResult>(CommandResult.Range range)
                && !range.pairs().isEmpty();
    }

    /// Returns the response of the supervised member, or an empty string while it tries to start.
    private String get(String path) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(3))) {
            socket.setSoTimeout(30_000);
            String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (IOException _) {
            return "";
        }
    }

    /// Wraps a disk or a file, so that its syncs fail while [#failsSyncs] is set.
    private <T> T faulty(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    if (failsSyncs && method.getName().equals("sync")) {
                        throw new IOException("Input/output error");
                    }
                    try {
                        Object result = method.invoke(real, arguments);
                        return result instanceof DiskFile file ? faulty(DiskFile.class, file) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private Environment withFaultyDisk(Environment real) {
        attempts.incrementAndGet();
        return new Environment(
                real.monotonicClock(),
                real.wallClock(),
                real.random(),
                faulty(Disk.class, real.disk()),
                real.engines(),
                real.peerNetwork(),
                real.core(),
                real.journal(),
                real.journalEnd(),
                real.apply(),
                real.leases(),
                real.background(),
                real.readers(),
                real.fatalErrorHandler(),
                real.metrics(),
                real.condition(),
                real.modules());
    }
}
