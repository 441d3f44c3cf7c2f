package io.althing.spring.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.keys.KeyTransaction;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.spring.boot.Contexts;
import io.althing.spring.transaction.Saga;
import io.althing.spring.transaction.Sagas;
import io.althing.spring.transaction.Step;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.scheduling.annotation.Async;
import reactor.core.publisher.Mono;

@AlthingTest
@Timeout(60)
class ListenerMethodsTest {
    record Order(int id) {}

    static class Listeners {
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        @AlthingListener(topic = "${orders}", group = "billing")
        void bill(Order order) {
            received.add("bill " + order.id());
        }

        @AlthingListener(topic = "orders", group = "mail", filter = "paid")
        void mail(ReceivedMessage message) {
            received.add("mail " + message.attempt());
            if (message.attempt() == 1) {
                throw new IllegalStateException("on purpose");
            }
        }

        String next() throws InterruptedException {
            return received.poll(50, TimeUnit.SECONDS);
        }
    }

    @Saga("shipping")
    static class Shipping {
        private final BlockingQueue<Order> shipped = new LinkedBlockingQueue<>();

        @Step(1)
        void ship(Order order) {
            shipped.add(order);
        }
    }

    static class Billing {
        private final Sagas sagas;
        private final AtomicInteger calls = new AtomicInteger();

        Billing(Sagas sagas) {
            this.sagas = sagas;
        }

        @AlthingListener(topic = "payments", group = "steps")
        void bill(Order order, KeyTransaction step) {
            step.put("billed/" + calls.incrementAndGet(), "yes");
            sagas.start(step, Shipping.class, "ship-" + order.id(), order);
            if (calls.get() == 1) {
                throw new IllegalStateException("on purpose");
            }
        }
    }

    /// Each method fails at its first attempt, but only after it has returned.
    static class Deferred {
        private final BlockingQueue<String> done = new LinkedBlockingQueue<>();

        @AlthingListener(topic = "deferred", group = "mono")
        Mono<Void> mono(ReceivedMessage message) {
            return Mono.fromRunnable(() -> work("mono", message));
        }

        @AlthingListener(topic = "deferred", group = "future")
        CompletableFuture<Void> future(ReceivedMessage message) {
            return CompletableFuture.runAsync(() -> work("future", message));
        }

        private void work(String kind, ReceivedMessage message) {
            if (message.attempt() == 1) {
                throw new IllegalStateException("on purpose");
            }
            done.add(kind + " " + message.attempt());
        }
    }

    static class Unobserved {
        @Async
        @AlthingListener(topic = "orders", group = "mail")
        void bill(Order order) {}
    }

    static class Wrong {
        @AlthingListener(topic = "orders", group = "mail")
        void bill() {}
    }

    @Test
    void methodsGetMessagesWhileTheApplicationRuns(Althing althing, TestCluster cluster) {
        althing.messagingAdmin().create(TopicSettings.of("orders")).await();
        althing.messagingAdmin()
                .create(GroupSettings.of("mail").delays(Duration.ofMillis(1), Duration.ofMillis(1)))
                .await();
        var orders = althing.topic("orders");
        Contexts.of(cluster)
                .withBean(Listeners.class)
                .withPropertyValues("orders=orders")
                .withBean(MeterRegistry.class, SimpleMeterRegistry::new)
                .run(context -> {
                    Listeners listeners = context.getBean(Listeners.class);
                    orders.publish(NewMessage.of("{\"id\": 17}")).await();
                    assertThat(listeners.next()).isEqualTo("bill 17");
                    orders.publish(NewMessage.of("{\"id\": 18}").tag("paid")).await();
                    assertThat(new String[] {listeners.next(), listeners.next(), listeners.next()})
                            .containsExactlyInAnyOrder("bill 18", "mail 1", "mail 2");
                    MeterRegistry registry = context.getBean(MeterRegistry.class);
                    assertThat(registry.get("althing.client.messages.retries")
                                    .tag("group", "mail")
                                    .counter()
                                    .count())
                            .isEqualTo(1);
                    // The handler has run, but the call is recorded after it.
                    while (processed(registry, "billing", "ok") < 2 || processed(registry, "mail", "ok") < 1) {
                        LockSupport.parkNanos(1_000_000);
                    }
                    assertThat(processed(registry, "mail", "failed")).isEqualTo(1);
                });
        orders.publish(NewMessage.of("{\"id\": 19}")).await();
        assertThat(orders.take("billing", 10, Duration.ofSeconds(50)).await()).hasSize(1);
    }

    @Test
    void aMethodWithAStepTakesEffectOnce(Althing althing, TestCluster cluster) {
        althing.messagingAdmin().create(TopicSettings.of("payments")).await();
        althing.messagingAdmin()
                .create(GroupSettings.of("steps").delays(Duration.ofMillis(1), Duration.ofMillis(1)))
                .await();
        althing.topic("payments").publish(NewMessage.of("{\"id\": 17}")).await();
        Contexts.of(cluster)
                .withBean(Shipping.class)
                .withBean(Billing.class)
                .run(context -> assertThat(
                                context.getBean(Shipping.class).shipped.poll(50, TimeUnit.SECONDS))
                        .isEqualTo(new Order(17)));

        assertThat(althing.kv().get("billed/1").await()).isEmpty();
        assertThat(althing.kv().get("billed/2").await()).isPresent();
        assertThat(althing.topic("payments").take("steps", 1, Duration.ZERO).await())
                .isEmpty();
    }

    @Test
    void aMessageIsAcknowledgedOnlyWhenTheReturnedWorkHasSucceeded(Althing althing, TestCluster cluster) {
        althing.messagingAdmin().create(TopicSettings.of("deferred")).await();
        for (String group : new String[] {"mono", "future"}) {
            althing.messagingAdmin()
                    .create(GroupSettings.of(group).delays(Duration.ofMillis(1), Duration.ofMillis(1)))
                    .await();
        }
        althing.topic("deferred").publish(NewMessage.of("17")).await();
        Contexts.of(cluster).withBean(Deferred.class).run(context -> {
            var done = context.getBean(Deferred.class).done;
            assertThat(new String[] {done.poll(25, TimeUnit.SECONDS), done.poll(25, TimeUnit.SECONDS)})
                    .containsExactlyInAnyOrder("mono 2", "future 2");
        });
    }

    @Test
    void anAsyncMethodWithoutAResultStopsTheApplication(TestCluster cluster) {
        Contexts.of(cluster)
                .withBean(Unobserved.class)
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("CompletableFuture"));
    }

    private static long processed(MeterRegistry registry, String group, String outcome) {
        return registry.get("althing.client.messages.processed")
                .tag("topic", "orders")
                .tag("group", group)
                .tag("outcome", outcome)
                .timer()
                .count();
    }

    @Test
    void aMethodWithoutParameterStopsTheApplication(TestCluster cluster) {
        Contexts.of(cluster)
                .withBean(Wrong.class)
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining("needs one parameter"));
    }
}
