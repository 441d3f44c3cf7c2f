package io.althing.acceptance.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.ClusterMember;
import io.althing.client.error.AlthingException;
import io.althing.client.kv.Get;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Writes new keys without a break while the members of a cluster change, and checks that the
/// cluster keeps all that it has acknowledged.
final class ClusterWriter implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(8);

    private final Althing client;
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private int count;

    ClusterWriter(List<String> endpoints, AlthingOptions options) {
        client = Althing.connect(endpoints, options.lazily());
        var _ = thread.scheduleWithFixedDelay(this::write, 0, 200, TimeUnit.MILLISECONDS);
    }

    private void write() {
        String key = "written/" + count++;
        if (attempt(() -> client.kv().put(key, key).await()).isPresent()) {
            acknowledged.add(key);
        }
    }

    /// Waits until exactly this many members vote, and until more writes have succeeded. Then checks
    /// all writes, and returns the members' ids by name.
    ///
    /// @param gone the ids of members that must have left
    Map<String, Long> awaitVoters(int voters, Long... gone) {
        List<ClusterMember> members = await(
                voters + " voters",
                () -> client.membership().list().await(),
                all -> all.size() == voters
                        && all.stream()
                                .noneMatch(each -> each.isLearner()
                                        || each.name().isEmpty()
                                        || List.of(gone).contains(each.id())));
        int before = acknowledged.size();
        List<String> expected = await("more writes", () -> List.copyOf(acknowledged), all -> all.size() > before + 1);
        assertThat(await(
                        "a read",
                        () -> client.kv().get(Get.prefix("written/")).await().entries(),
                        _ -> true))
                .map(each -> each.value().utf8())
                .containsAll(expected);
        System.out.println(voters + " voters have all " + expected.size() + " acknowledged writes");
        return members.stream().collect(Collectors.toMap(ClusterMember::name, ClusterMember::id));
    }

    private static <T> T await(String what, Supplier<T> request, Predicate<T> condition) {
        var last = new AtomicReference<Optional<T>>();
        boolean isMet = Polling.isTrueWithin(LIMIT, Duration.ofMillis(300), () -> {
            last.set(attempt(request));
            return last.get().filter(condition).isPresent();
        });
        assertThat(isMet).as("%s; the last response was %s", what, last).isTrue();
        return last.get().orElseThrow();
    }

    private static <T> Optional<T> attempt(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (AlthingException _) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        client.close();
    }
}
