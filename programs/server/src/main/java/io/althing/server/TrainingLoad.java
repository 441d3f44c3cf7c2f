package io.althing.server;

import io.althing.client.Althing;
import io.althing.client.coordination.Grant;
import io.althing.client.keys.TransactOptions;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Kv;
import io.althing.client.watch.Watch;
import io.althing.client.watch.Watcher;
import io.althing.node.MemberStartException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Sends requests of many kinds during [AotTraining], so that the ahead-of-time cache contains the
/// classes that they need.
record TrainingLoad(Althing althing) {
    private static final int USERS = 8;
    private static final int ROUNDS = 20;
    private static final int VALUE_BYTES = 256;

    static void run(List<String> addresses) throws MemberStartException, InterruptedException {
        List<Althing> clients =
                addresses.stream().map(address -> Althing.connect(address)).toList();
        try (ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < USERS; i++) {
                int user = i;
                TrainingLoad trainingLoad = new TrainingLoad(clients.get(i % clients.size()));
                all.add(users.submit(() -> trainingLoad.work(user)));
            }
            for (Future<?> each : all) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw new MemberStartException("training failed: " + e.getCause(), e);
        } finally {
            clients.forEach(Althing::close);
        }
    }

    private void work(int user) {
        Bytes value = Bytes.of(new byte[VALUE_BYTES]);
        Kv kv = althing.kv();
        String prefix = "train/" + user + "/";
        try (Watcher _ = althing.watches().watch(Watch.prefix(prefix), _ -> {})) {
            for (int i = 0; i < ROUNDS; i++) {
                Bytes key = Bytes.of(prefix + i);
                kv.put(key, value).await();
                kv.get(key).await();
                kv.get(Get.key(key).allowStale()).await();
                if (i % 4 == 0) {
                    occasionalRequests(kv, prefix, i);
                }
            }
        }
    }

    private void occasionalRequests(Kv kv, String prefix, int i) {
        althing.transact(TransactOptions.defaults().withTimeout(Duration.ofMinutes(1)), tx -> {
            Optional<KeyValue> before = tx.get(prefix + "sum");
            tx.put(
                    Bytes.of(prefix + "sum"),
                    Bytes.of(before.map(sum -> sum.value().asLong()).orElse(0L) + i));
            return i;
        });
        // All users take the same locks, so that some of them have to wait.
        try (Grant _ = althing.locks().lock("train/" + i).acquire().await()) {
            kv.count(Keys.prefix(prefix)).await();
        }
        kv.get(Get.prefix(prefix).limit(ROUNDS)).await();
        althing.leases().grant(Duration.ofSeconds(10)).await().revoke().await();
    }
}
