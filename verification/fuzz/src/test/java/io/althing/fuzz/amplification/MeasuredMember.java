package io.althing.fuzz.amplification;

import io.althing.fuzz.amplification.MeterLink.Reading;
import io.althing.fuzz.ports.FuzzedMember;
import io.althing.fuzz.ports.GrpcMethod;
import io.althing.fuzz.ports.ValidClient;
import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/// A member in a process of its own, with all protocols, authentication and a heap of 512 MB. It is
/// replaced by an empty one when a sequence has harmed it, or when old data would distort the
/// measurements.
///
/// The bounds are in the member's processor time where possible, so a busy machine does not cause
/// findings.
final class MeasuredMember implements Subject, AutoCloseable {
    /// What the member may compute while a write of another user waits.
    private static final Duration STALL_CPU_MAX = Duration.ofSeconds(5);

    /// How long that write may wait, also if the member computes nothing.
    private static final Duration STALL_MAX = Duration.ofSeconds(30);

    /// A write that takes this long is printed, so that a replay shows how near it comes to a finding.
    private static final long SLOW_WRITE_MILLIS = 1_000;

    /// What a sequence may cost, and a second more for each request.
    private static final Duration CPU_MAX = Duration.ofSeconds(10);

    /// The client leaves when the member has computed for this long, or after [#PATIENCE].
    private static final Duration PATIENCE_CPU = Duration.ofSeconds(12);

    private static final Duration PATIENCE = Duration.ofSeconds(45);
    private static final Duration CPU_AFTER_LEAVING_MAX = Duration.ofSeconds(5);
    private static final long KEPT_BYTES_MAX = 128 << 20;

    /// A member is replaced when earlier sequences have left so much in its heap, or on its disk.
    private static final long OLD_HEAP_BYTES_MAX = 128 << 20;

    private static final long OLD_DISK_BYTES_MAX = 2L << 30;

    private static final Duration LOGIN_INTERVAL = Duration.ofMinutes(2);
    private static final String COMPUTED = "the member has computed for ";
    private static final int ATTEMPTS_MAX = 3;
    private static final int CONCURRENT_REQUESTS_MAX = 64;
    private static final int SUPERVISION_MILLIS = 200;

    private final Path root;
    private final List<GrpcMethod> methods;
    private FuzzedMember member;
    private MeterLink meter;
    private long loginNanos;
    private long freeBytesAtStart;
    private Sequence previous = new Sequence(List.of());
    private boolean isSpoiled;
    private double workSinceCollection;
    private int membersStarted;
    private int probes;

    /// @param root a folder for the data of the members
    MeasuredMember(Path root) throws Exception {
        this.root = root;
        try {
            replace();
            methods = GrpcMethod.all(member.call("/metrics", null));
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    List<GrpcMethod> methods() {
        return methods;
    }

    int membersStarted() {
        return membersStarted;
    }

    private void replace() throws Exception {
        close();
        freeBytesAtStart = root.toFile().getUsableSpace();
        Path folder = root.resolve("member");
        member = new FuzzedMember(folder, "-Xms512m", "-Xmx512m", "-XX:+EnableDynamicAgentLoading");
        membersStarted++;
        loginNanos = System.nanoTime();
        member.grantAllNames();
        member.requireLogin(true);
        meter = new MeterLink(member.process().pid(), folder);
        isSpoiled = false;
    }

    /// Returns whether the member is idle and has little in its heap.
    private boolean isUsable() {
        try {
            if (isSpoiled || freeBytesAtStart - root.toFile().getUsableSpace() > OLD_DISK_BYTES_MAX) {
                return false;
            }
            if (workSinceCollection > 2e9) {
                workSinceCollection = 0;
                if (meter.collect().heapBytes() > OLD_HEAP_BYTES_MAX) {
                    return false;
                }
            }
            for (long began = System.nanoTime(); since(began).toSeconds() < 3; ) {
                if (meter.watch(5).isIdle()) {
                    return true;
                }
            }
            return false;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public Cost measure(Sequence sequence, boolean isThorough) throws Exception {
        Cost cost = measureOnce(sequence, isThorough);
        if (!cost.harm().startsWith(COMPUTED)) {
            return cost;
        }
        // Controllers create the pods of earlier sequences for minutes, with pauses in which the member looks idle.
        // Only a new member shows whose work this was. All other harm is a finding, whichever sequence has caused it.
        System.out.println("Repeating " + sequence.grown() + " on a new member, because " + cost.harm());
        return measureOnce(sequence, isThorough);
    }

    private Cost measureOnce(Sequence sequence, boolean isThorough) throws Exception {
        Probe probe = null;
        for (int attempt = 1; probe == null; attempt++) {
            boolean isUsable = isUsable();
            if (!isUsable && !isSpoiled && member.process().waitFor(2, TimeUnit.SECONDS)) {
                isSpoiled = true;
                String harm = death() + ". The cause is not the sequence at the end of this file, but probably"
                        + " the one before it:\n" + previous.toString().strip();
                return new Cost(0, 0, 0, 0, List.of(), harm, true);
            }
            try {
                if (!isUsable) {
                    replace();
                } else if (since(loginNanos).compareTo(LOGIN_INTERVAL) > 0) {
                    member.requireLogin(true);
                    loginNanos = System.nanoTime();
                }
                probe = new Probe(sequence, isThorough);
            } catch (Exception | AssertionError e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
                System.out.println("Warning: the member was not ready, and is replaced: " + e);
                isSpoiled = true;
            }
        }
        previous = sequence;
        Cost cost = probe.supervise();
        isSpoiled = cost.isCutOff() || !cost.harm().isEmpty();
        workSinceCollection += cost.work();
        return cost;
    }

    private String death() throws IOException {
        return "the member died: "
                + member.failuresInLog().stream()
                        .filter(line -> line.contains("Error"))
                        .reduce((_, last) -> last)
                        .orElse("exit code " + member.process().exitValue());
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    /// One run of a sequence. A thread of its own sends the requests, because a harmed member may
    /// block it anywhere.
    private final class Probe {
        private final Sequence sequence;
        private final boolean isThorough;
        private final FuzzedMember target = member;
        private final ValidClient client = new ValidClient(member, methods);
        private final Map<String, String> variables = new HashMap<>();
        private final List<Boolean> accepted = new CopyOnWriteArrayList<>();
        private final long beganNanos = System.nanoTime();
        private final Duration cpuBefore = processCpu(Duration.ZERO);
        private final Reading first;
        private volatile Reading last;
        private Duration cpu = Duration.ZERO;

        /// When the write of the other user began to wait, and the value of [#cpu] then.
        private long writeNanos;

        private Duration writeCpu;
        private Thread write;

        /// Why that write has failed last; empty if it has had no response.
        private volatile String writeFailure = "";

        Probe(Sequence sequence, boolean isThorough) throws IOException {
            this.sequence = sequence;
            this.isThorough = isThorough;
            first = isThorough ? meter.collect() : meter.watch(0);
            last = first;
            Instant later = Instant.now().plusSeconds(3_600).truncatedTo(ChronoUnit.SECONDS);
            variables.put("id", "p" + ++probes);
            variables.put("later", Long.toString(later.toEpochMilli()));
            variables.put("timestamp", later.toString());
        }

        /// Unlike the meter, the operating system also responds while the member only collects
        /// garbage.
        private Duration processCpu(Duration ifDead) {
            return target.process().info().totalCpuDuration().orElse(ifDead);
        }

        Cost supervise() throws Exception {
            var keptBytes = new CompletableFuture<Long>();
            Thread sender = Thread.startVirtualThread(() -> {
                try (client) {
                    keptBytes.complete(run());
                } catch (Exception | AssertionError e) {
                    keptBytes.completeExceptionally(e);
                }
            });
            try {
                while (cpu.compareTo(PATIENCE_CPU) < 0 && since(beganNanos).compareTo(PATIENCE) < 0) {
                    try {
                        return completed(keptBytes.get(SUPERVISION_MILLIS, TimeUnit.MILLISECONDS));
                    } catch (TimeoutException _) {
                        String harm = harm();
                        if (!harm.isEmpty()) {
                            return cutOff(harm);
                        }
                    } catch (ExecutionException e) {
                        if (target.process().waitFor(2, TimeUnit.SECONDS)) {
                            return cutOff(death());
                        }
                        System.out.println("Warning: a sequence was not sent: " + e.getCause() + "\n" + sequence);
                        return cutOff("");
                    }
                }
                sender.interrupt();
                return cutOff(harmAfterLeaving());
            } finally {
                sender.interrupt();
                sender.join(Duration.ofSeconds(10));
                if (write != null) {
                    write.interrupt();
                }
            }
        }

        private Cost completed(long keptBytes) {
            return new Cost(
                    client.sentBytes(),
                    last.cpuNanos() - first.cpuNanos(),
                    last.allocatedBytes() - first.allocatedBytes(),
                    keptBytes,
                    accepted,
                    keptBytes > KEPT_BYTES_MAX ? "the member keeps " + (keptBytes >> 20) + " MB in its heap" : "",
                    false);
        }

        private Cost cutOff(String harm) {
            long allocatedBytes = last.allocatedBytes() - first.allocatedBytes();
            long cpuNanos = Math.max(cpu.toNanos(), last.cpuNanos() - first.cpuNanos());
            return new Cost(client.sentBytes(), cpuNanos, allocatedBytes, 0, accepted, harm, true);
        }

        /// Checks the bounds, and keeps one write of another user under way.
        private String harm() throws IOException {
            if (!target.process().isAlive()) {
                return death();
            }
            cpu = processCpu(cpuBefore.plus(cpu)).minus(cpuBefore);
            if (write == null || !write.isAlive()) {
                writeNanos = System.nanoTime();
                writeCpu = cpu;
                write = Thread.startVirtualThread(this::writeAsOtherUser);
            }
            if (cpu.minus(writeCpu).compareTo(STALL_CPU_MAX) > 0
                    || since(writeNanos).compareTo(STALL_MAX) > 0) {
                return "a write of another user has waited for "
                        + since(writeNanos).toSeconds() + " s, and still waits" + writeFailure;
            }
            boolean isTooLong = cpu.compareTo(CPU_MAX.plusSeconds(sequence.requests())) > 0;
            return isTooLong ? COMPUTED + cpu.toSeconds() + " s, and goes on" : "";
        }

        private void writeAsOtherUser() {
            long sentNanos = System.nanoTime();
            writeFailure = "";
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    target.call("/v3/kv/put", "{\"key\":\"b3RoZXI=\"}");
                    long millis = since(sentNanos).toMillis();
                    if (millis >= SLOW_WRITE_MILLIS) {
                        System.out.println("A write of another user took " + millis + " ms beside " + sequence.grown());
                    }
                    return;
                } catch (IOException | AssertionError e) {
                    // The write has timed out or was refused, so its user still waits.
                    writeFailure = " after " + e.toString().replace('\n', ' ');
                    LockSupport.parkNanos(Duration.ofMillis(SUPERVISION_MILLIS).toNanos());
                } catch (InterruptedException _) {
                    return;
                }
            }
        }

        private String harmAfterLeaving() throws IOException {
            Duration cpuAtLeaving = cpu;
            for (long leftNanos = System.nanoTime(); since(leftNanos).compareTo(PATIENCE) < 0; ) {
                Duration earlier = cpu;
                LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
                String harm = harm();
                if (!harm.isEmpty() || cpu.minus(earlier).toMillis() < 100) {
                    return harm;
                }
                if (cpu.minus(cpuAtLeaving).compareTo(CPU_AFTER_LEAVING_MAX) > 0) {
                    return "the member goes on computing " + since(leftNanos).toSeconds() + " s after its client left";
                }
            }
            return "";
        }

        /// Sends all steps, waits until the member is idle, and returns the bytes that it keeps.
        private long run() throws Exception {
            for (Sequence.Step step : sequence.steps()) {
                send(step);
            }
            // A long piece of work can have long pauses.
            do {
                last = meter.watch(
                        isThorough ? 100 : Math.clamp(since(beganNanos).toMillis() / 10, 6, 40));
            } while (!last.isIdle());
            return isThorough ? Math.max(0, meter.collect().heapBytes() - first.heapBytes()) : 0;
        }

        private void send(Sequence.Step step) throws Exception {
            List<CompletableFuture<ValidClient.Response>> responses = new ArrayList<>();
            int times = sequence.size(step.times());
            int awaited = 0;
            for (int n = 1; n <= times; n++) {
                variables.put("n", Integer.toString(n));
                responses.add(client.send(step.protocol(), step.request().render(sequence::size, variables)));
                if (n == times || n % CONCURRENT_REQUESTS_MAX == 0 && !ValidClient.isPipelined(step.protocol())) {
                    client.flush();
                    await(CompletableFuture.allOf(responses.subList(awaited, n).toArray(CompletableFuture[]::new)));
                    awaited = n;
                }
            }
            var response = responses.getFirst().getNow(new ValidClient.Response(true, "no response yet"));
            accepted.add(response.isSuccess());
            if (Boolean.getBoolean("althing.fuzz.trace") && !response.isSuccess()) {
                System.out.printf(
                        "  %s: %.300s%n", step.times(), response.text().replace('\n', ' '));
            }
            if (step.variable() != null) {
                Pattern.compile(step.value())
                        .matcher(response.text())
                        .results()
                        .findFirst()
                        .ifPresent(found -> variables.put(step.variable(), found.group(1)));
            }
        }

        /// Some requests are meant to wait, such as those for a lock. So this also returns when the
        /// member is idle.
        private void await(CompletableFuture<?> responses) throws Exception {
            for (int idle = 0; idle < 3; ) {
                try {
                    responses.get(10, TimeUnit.MILLISECONDS);
                    return;
                } catch (TimeoutException _) {
                    last = meter.watch(5);
                    idle = last.isIdle() ? idle + 1 : 0;
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (meter != null) {
            meter.close();
        }
        if (member != null) {
            member.close();
            member = null;
        }
        if (Files.exists(root.resolve("member"))) {
            FileTrees.delete(root.resolve("member"));
        }
    }
}
