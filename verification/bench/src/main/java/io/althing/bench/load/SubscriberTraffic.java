package io.althing.bench.load;

import static io.althing.bench.harness.LoadSetting.OUTSTANDING;
import static io.althing.bench.harness.LoadSetting.VALUE_BYTES;
import static io.althing.bench.harness.LoadSetting.WATCHERS;

import io.althing.bench.client.Arrivals;
import io.althing.bench.client.GrpcClients;
import io.althing.bench.client.MessageClient;
import io.althing.bench.harness.Turn;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigOptions;
import io.althing.client.config.ConfigView;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.ServiceAdmin;
import io.althing.client.discovery.ServiceView;
import io.althing.client.rpc.Answer;
import io.althing.testkit.load.LoadDriver;
import io.althing.testkit.load.LoadDriver.Request;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/// Requests that end when their subscribers have received them.
final class SubscriberTraffic {
    private static final ConfigName CONFIGURATION = ConfigName.of("bench", "limits");

    private SubscriberTraffic() {}

    /// A producer sends its next message as soon as the last one is acknowledged.
    static Request messages(Turn turn) throws IOException {
        MessageClient client = turn.own(MessageClient.connect(turn.cluster()));
        var arrivals = new Arrivals();
        client.receive(body -> arrivals.arrived(ByteBuffer.wrap(body).getLong()));
        return _ -> {
            Arrivals.Change message = arrivals.expect(1);
            // Continue on another thread, because sending may block, which the client's own thread must not.
            return client.send(message.stamp(turn.randomValue()))
                    .thenApplyAsync(_ -> new LoadDriver.Acknowledged(message.arrival()));
        };
    }

    /// Each subscriber has a connection of its own.
    static Request releases(Turn turn) {
        ConfigAdmin admin = GrpcClients.sdk(turn).configAdmin();
        String padding = "\npadding=" + "x".repeat(turn.count(VALUE_BYTES));
        LongFunction<Answer<?>> release = number -> {
            var file = new ConfigFile(ConfigFile.Format.PROPERTIES, "number=" + number + padding);
            return admin.publish(List.of(new ConfigAdmin.Publication(CONFIGURATION, file, ConfigAdmin.ANY)), "bench");
        };
        return changes(turn, release, (client, receiver) -> {
            ConfigView<Long> view = GrpcClients.sdk(turn, client, GrpcClients.options())
                    .configs()
                    .subscribe(
                            CONFIGURATION,
                            file -> Long.parseLong(file.items().get("number")),
                            ConfigOptions.defaults().client("client-" + client));
            view.onChange(change -> receiver.accept(change.now()));
            return view.started();
        });
    }

    static Request instances(Turn turn) {
        ServiceAdmin admin = GrpcClients.sdk(turn).serviceAdmin();
        // The zone carries the number of the change.
        LongFunction<Answer<?>> register = number -> admin.register(
                InstanceOptions.of("service", "10.0.0.1", 80).id("changing").zone(Long.toString(number)));
        return changes(turn, register, (client, receiver) -> {
            ServiceView view = GrpcClients.sdk(turn, client, GrpcClients.options())
                    .services()
                    .subscribe("service");
            view.onChange(all -> all.forEach(instance -> receiver.accept(Long.parseLong(instance.zone()))));
            return view.started();
        });
    }

    private static Request changes(
            Turn turn, LongFunction<Answer<?>> change, BiFunction<Integer, LongConsumer, Answer<?>> subscribe) {
        if (turn.count(OUTSTANDING) > 1) {
            throw new IllegalArgumentException("use --outstanding 1, because subscribers skip overwritten changes");
        }
        change.apply(0).await();
        var arrivals = new Arrivals();
        for (int client = 0; client < turn.count(WATCHERS); client++) {
            var newest = new AtomicLong();
            LongConsumer receiver = number -> {
                if (newest.getAndSet(number) != number) {
                    arrivals.arrived(number);
                }
            };
            Turn.await(subscribe.apply(client, receiver).future());
        }
        return _ -> {
            Arrivals.Change next = arrivals.expect(turn.count(WATCHERS));
            return change.apply(next.number()).future().thenCompose(_ -> next.arrival());
        };
    }
}
