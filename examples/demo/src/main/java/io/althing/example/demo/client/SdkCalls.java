package io.althing.example.demo.client;

import io.althing.client.Althing;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigOptions;
import io.althing.client.config.ConfigParser;
import io.althing.client.coordination.Grant;
import io.althing.client.discovery.HealthCheck;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.ServiceInstance;
import io.althing.client.discovery.ServiceView;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.transaction.Codec;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.SagaDefinition;
import io.althing.example.demo.scene.CanaryScene;
import io.althing.example.demo.scene.KeysScene;
import io.althing.example.demo.scene.LockScene;
import io.althing.example.demo.scene.OrderLedger;
import io.althing.example.demo.scene.OrdersScene;
import io.althing.example.demo.scene.ServicesScene;
import io.althing.example.demo.scene.ShippingScene;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Implements the scenes' calls with Althing's SDK.
public final class SdkCalls {
    private static final String PARCELS = "shop/parcels-sent";

    private SdkCalls() {}

    public static ServicesScene.Discovery discovery(Althing althing, String service) {
        ServiceView view = althing.services().subscribe(service);
        return new ServicesScene.Discovery() {
            @Override
            public void register(int port, String zone) {
                althing.services()
                        .register(InstanceOptions.of(service, ServicesScene.HOST, port)
                                .zone(zone)
                                .ttl(Duration.ofSeconds(30))
                                .version("1.0")
                                .check(HealthCheck.http("http://" + ServicesScene.HOST + ":" + port + "/health")));
            }

            @Override
            public List<Integer> ports() {
                return view.started().await().instances().stream()
                        .map(ServiceInstance::port)
                        .toList();
            }
        };
    }

    /// Subscribes to the price list. Returns a function that reads which edition this client sees.
    public static Callable<Integer> edition(Althing althing, ConfigName name, String client, String... labels) {
        var view = althing.configs()
                .subscribe(
                        name,
                        ConfigParser.items(),
                        ConfigOptions.defaults().client(client).labels(labels));
        return () -> Integer.valueOf(view.started().await().get().getOrDefault(CanaryScene.EDITION, "0"));
    }

    /// Places orders as sagas.
    public static OrdersScene.Checkout checkout(Althing althing, OrderLedger ledger) {
        SagaDefinition<Long> orders = sagaOf(ledger);
        althing.transactions().participate(orders);
        return order -> {
            while (true) {
                try {
                    var saga = orders.saga("order-" + order, order);
                    boolean isCommitted =
                            althing.transactions().run(saga).await().isCommitted();
                    if (isCommitted) {
                        // A saga has no confirmation phase, so confirm its steps in the ledger once it has
                        // committed.
                        List.of(OrderLedger.Part.values()).forEach(part -> ledger.confirm(part, order));
                    }
                    return isCommitted;
                } catch (UnavailableException | UnknownOutcomeException _) {
                    // Retrying is safe: a saga with the same id runs only once, and returns the same outcome.
                }
            }
        };
    }

    private static SagaDefinition<Long> sagaOf(OrderLedger ledger) {
        SagaDefinition<Long> saga = SagaDefinition.of("checkout", Codec.<Long>of(String::valueOf, Long::valueOf));
        for (OrderLedger.Part part : OrderLedger.Part.values()) {
            saga = saga.step(
                    part.name().toLowerCase(Locale.ROOT),
                    (_, order) -> ledger.reserve(part, order) ? Reply.done() : Reply.refused("the card is declined"),
                    (_, order) -> {
                        ledger.cancel(part, order);
                        return Reply.done();
                    });
        }
        return saga;
    }

    /// Returns the messages of a warehouse that handles each order in one atomic step.
    public static ShippingScene.Messages messages(Althing althing, String topic) {
        String shipments = topic + "-shipped";
        althing.messagingAdmin().create(TopicSettings.of(topic)).await();
        althing.messagingAdmin().create(TopicSettings.of(shipments)).await();
        return new ShippingScene.Messages() {
            // For the position of each order, the offset of its shipment.
            private final Map<String, Long> shipped = new ConcurrentHashMap<>();

            private volatile boolean hasShippedTwice;

            @Override
            public void send(String text) {
                althing.topic(topic)
                        .publish(NewMessage.of(text).tag("paid").keys(text.replace(' ', '-')))
                        .await();
            }

            @Override
            public void subscribe(String group, Consumer<String> handler) {
                althing.process(topic, group, (order, step) -> {
                    long parcels = step.get(PARCELS)
                            .map(key -> Long.parseLong(key.value().utf8()))
                            .orElse(0L);
                    step.put(PARCELS, String.valueOf(parcels + 1));
                    step.publish(shipments, NewMessage.of(order.text()).id(order.toString()));
                });
                althing.topic(shipments).subscribe(group, shipment -> {
                    if (shipped.computeIfAbsent(shipment.id(), _ -> shipment.offset()) != shipment.offset()) {
                        hasShippedTwice = true;
                    }
                    handler.accept(shipment.text());
                });
            }

            @Override
            public boolean hasShippedTwice() {
                return hasShippedTwice;
            }
        };
    }

    public static LockScene.Mutex mutex(Althing althing, String name) {
        return work -> {
            try (Grant _ = althing.locks().lock(name).acquire().await()) {
                work.run();
            }
        };
    }

    public static KeysScene.KeyClient keys(Althing althing) {
        return new KeysScene.KeyClient() {
            @Override
            public void put(String key, String value) {
                althing.kv().put(key, value).await();
            }

            @Override
            public Optional<String> get(String key) {
                return althing.kv().get(key).await().map(found -> found.value().utf8());
            }
        };
    }
}
