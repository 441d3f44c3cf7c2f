package io.althing.cli.migrate.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.InstanceHealth;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.engine.ClusterCalls;
import io.althing.cli.migrate.engine.FollowerHost;
import io.althing.cli.migrate.engine.Ledger;
import io.althing.cli.migrate.engine.Transfer;
import io.althing.cli.migrate.services.Registration.Description;
import io.althing.cli.migrate.services.Registration.Endpoint;
import io.althing.cli.migrate.services.Registration.Role;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Rounds between two registries in memory, in virtual time. An instance is named by its port.
class ServiceTransferTest {
    private static final Duration KEEP = Duration.ofSeconds(120);

    private volatile long nowNanos;
    private final FakeRegistry source = new FakeRegistry();
    private final FakeRegistry cluster = new FakeRegistry();
    private final List<String> kept = new ArrayList<>();
    private ServiceTransfer transfer = newTransfer();

    private final class FakeHost implements FollowerHost {
        @Override
        public long nanos() {
            return nowNanos;
        }

        @Override
        public long millis() {
            return 0;
        }

        @Override
        public void pause(Duration time) {}

        @Override
        public String token() {
            return "";
        }

        @Override
        public void log(String line) {}

        @Override
        public void keep(List<MigrationItem> replaced) {
            replaced.forEach(item -> kept.add(item.getName().toStringUtf8()));
        }
    }

    private final class FakeRegistry implements BridgedRegistry {
        final Map<Integer, Registration> own = new ConcurrentHashMap<>();
        final Map<String, Registration> copies = new ConcurrentHashMap<>();
        final Map<String, Long> renewedNanos = new ConcurrentHashMap<>();
        final AtomicInteger puts = new AtomicInteger();
        Set<Integer> rejected = Set.of();
        boolean isDown;

        void register(int port, InstanceHealth health, Role role) {
            var description = new Description(List.of(), Map.of(), 1, 1, health, true);
            own.put(port, new Registration(new Endpoint("web", "h", port, ""), description, role, "" + port, ""));
        }

        void register(int port) {
            register(port, InstanceHealth.PASSING, Role.OWN);
        }

        private List<Registration> all() {
            copies.keySet().removeIf(id -> nowNanos - renewedNanos.getOrDefault(id, 0L) >= KEEP.toNanos());
            return Stream.concat(own.values().stream(), copies.values().stream())
                    .toList();
        }

        /// Returns the ports that callers get, with duplicates.
        List<Integer> called() {
            return all().stream()
                    .filter(each -> each.description().getsCalls())
                    .map(each -> each.endpoint().port())
                    .sorted()
                    .toList();
        }

        @Override
        public List<Registration> read(BiConsumer<String, String> omissions) throws IOException {
            if (isDown) {
                throw new IOException("down");
            }
            return all();
        }

        @Override
        public void put(Registration original, @Nullable Registration copy) throws IOException {
            puts.incrementAndGet();
            if (rejected.contains(original.endpoint().port())) {
                throw new JsonServer.Refused(400, "rejected");
            }
            String id = original.copyId();
            renewedNanos.put(id, nowNanos);
            copies.put(id, new Registration(original.endpoint(), original.description(), Role.COPY, id, ""));
        }

        @Override
        public boolean renew(Registration copy) {
            renewedNanos.put(copy.copyId(), nowNanos);
            return true;
        }

        @Override
        public void remove(Registration copy) {
            copies.remove(copy.copyId());
        }

        @Override
        public void close() {}
    }

    private ServiceTransfer newTransfer() {
        Migration migration = Migration.getDefaultInstance();
        var reports = (ClusterCalls) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClusterCalls.class}, (_, _, _) -> migration);
        return new ServiceTransfer(
                new Ledger(reports, migration, new FakeHost(), ""), source, cluster, KEEP, Duration.ZERO);
    }

    private Snapshot read() throws IOException {
        return Snapshot.read(source, cluster, (_, _) -> {});
    }

    private Transfer.Outcome passAfter(int seconds) throws IOException {
        nowNanos += Duration.ofSeconds(seconds).toNanos();
        return transfer.copy(Transfer.Round.ROUTINE);
    }

    private void failAfter(int seconds) {
        assertThatThrownBy(() -> passAfter(seconds)).hasMessage("down");
        transfer.failed(new IOException("down"));
    }

    @Test
    void bothSidesFindEachInstanceOnceWhateverRegistersWhere() throws IOException {
        long seed = 70;
        var random = new Random(seed);
        for (int i = 0; i < 300; i++) {
            FakeRegistry side = random.nextBoolean() ? source : cluster;
            int port = random.nextInt(6);
            switch (random.nextInt(5)) {
                case 0, 1 -> side.register(port);
                case 2, 3 -> side.own.remove(port);
                default -> transfer = newTransfer();
            }
            passAfter(1 + random.nextInt(29));
            Set<Integer> registered = new TreeSet<>(source.own.keySet());
            registered.addAll(cluster.own.keySet());
            assertThat(source.called()).as("seed %d, step %d", seed, i).containsExactlyElementsOf(registered);
            assertThat(cluster.called()).as("seed %d, step %d", seed, i).containsExactlyElementsOf(registered);
            assertThat(read().differences()).isEmpty();
        }
    }

    @Test
    void copiesAreRenewedWithoutBeingWrittenAgain() throws IOException {
        source.register(1);
        for (int i = 0; i < 50; i++) {
            passAfter(10);
        }
        assertThat(cluster.called()).containsExactly(1);
        assertThat(cluster.puts).hasValue(1);
        assertThat(source.puts).hasValue(0);
    }

    @Test
    void copiesOfASourceThatDoesNotRespondStayForAWhileAndThenExpire() throws IOException {
        source.register(1);
        passAfter(1);
        source.isDown = true;
        failAfter(119);
        assertThat(cluster.called()).containsExactly(1);
        failAfter(1);
        assertThat(cluster.called()).isEmpty();
    }

    @Test
    void aSourceThatReturnsEmptyGivesItsClientsTimeToRegisterAgain() throws IOException {
        source.register(1);
        source.register(2);
        passAfter(1);
        source.isDown = true;
        failAfter(1);
        source.isDown = false;
        source.own.clear();
        assertThat(passAfter(1).isComplete()).isFalse();
        source.register(1);
        passAfter(29);
        assertThat(cluster.called()).containsExactly(1, 2);
        assertThat(passAfter(1).isComplete()).isTrue();
        assertThat(cluster.called()).containsExactly(1);
    }

    @Test
    void repeatedFailuresDoNotKeepAnOrphan() throws IOException {
        source.register(1);
        passAfter(1);
        source.own.clear();
        for (int i = 0; i < 4; i++) {
            source.isDown = true;
            failAfter(5);
            source.isDown = false;
            passAfter(5);
        }
        assertThat(cluster.called()).isEmpty();
    }

    @Test
    void aFailedRemainderDoesNotHideTheMovedInstanceButADrainedOneDoes() throws IOException {
        source.register(1, InstanceHealth.CRITICAL, Role.FAILED);
        source.register(2, InstanceHealth.CRITICAL, Role.OWN);
        cluster.register(1);
        cluster.register(2);
        passAfter(1);
        assertThat(read().unmoved()).isEmpty();
        assertThat(source.called()).containsExactly(1);
        assertThat(cluster.copies).isEmpty();
    }

    @Test
    void aRejectedCopyIsReportedAndRepeatedWithoutStoppingTheOthers() throws IOException {
        cluster.register(1);
        cluster.register(2);
        source.rejected = Set.of(1);
        assertThat(passAfter(1).obstacle()).endsWith("1, such as web at h:1: rejected");
        assertThat(passAfter(1).obstacle()).endsWith("1, such as web at h:1: rejected");
        assertThat(source.puts).hasValue(2);
        assertThat(read().differences().values()).containsExactly("web at h:1, in the source: the copy is missing");
        source.rejected = Set.of();
        passAfter(5);
        assertThat(passAfter(1).obstacle()).isEmpty();
        assertThat(source.called()).containsExactly(1, 2);
    }

    @Test
    void aLargeRegistryIsCopiedInSeveralPasses() throws IOException {
        IntStream.rangeClosed(0, ServiceTransfer.WRITES_MAX).forEach(source::register);
        assertThat(passAfter(1).isComplete()).isFalse();
        assertThat(cluster.copies).hasSize(ServiceTransfer.WRITES_MAX);
        assertThat(passAfter(1).isComplete()).isTrue();
        assertThat(cluster.copies).hasSize(ServiceTransfer.WRITES_MAX + 1);
    }

    @Test
    void aNewFollowerHoldsAndKeepsWhatTheSourceHasLostAndRefusesToSwitch() throws IOException {
        source.register(1, InstanceHealth.PASSING, Role.PERSISTENT);
        passAfter(1);
        source.own.clear();
        transfer = newTransfer();
        assertThat(transfer.prepareSwitch()).contains("may have lost instances", "in 30 s");
        assertThat(cluster.called()).containsExactly(1);
        assertThat(kept).singleElement().asString().contains("web at h:1", "weight=1.0");
        passAfter(30);
        assertThat(transfer.prepareSwitch()).isEmpty();
        assertThat(cluster.called()).isEmpty();
    }
}
