package io.althing.server;

import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigOptions;
import io.althing.client.coordination.Grant;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.keys.TransactOptions;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Kv;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.watch.Watch;
import io.althing.client.watch.Watcher;
import io.althing.node.MemberStartException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
            all.add(users.submit(new TrainingLoad(clients.getFirst())::useFeatures));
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

    private void useFeatures() {
        var received = new CompletableFuture<Object>();
        althing.messagingAdmin().create(TopicSettings.of("train")).await();
        try (var _ = althing.topic("train").subscribe("train", received::complete)) {
            // A new group may begin after the messages that were published before it.
            while (!received.isDone()) {
                althing.topic("train").publish(NewMessage.of(new byte[1])).await();
            }
        }
        try (var view = althing.services().subscribe("train")) {
            view.started().await();
            althing.serviceAdmin()
                    .register(InstanceOptions.of("train", "127.0.0.1", 1))
                    .await();
        }
        var name = ConfigName.of("train", "train");
        var release = List.of(new ConfigAdmin.Publication(
                name, new ConfigFile(ConfigFile.Format.PROPERTIES, "a=b"), ConfigAdmin.ANY));
        althing.configAdmin().publish(release, "train").await();
        try (var view = althing.configs().subscribe(name, ConfigFile::items, ConfigOptions.defaults())) {
            view.started().await();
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
