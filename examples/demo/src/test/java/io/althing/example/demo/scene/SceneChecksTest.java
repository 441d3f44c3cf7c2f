package io.althing.example.demo.scene;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.example.demo.scene.OrderLedger.Part;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CyclicBarrier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// The scenes notice a cluster that is wrong. `LauncherTest` runs them with a real one.
class SceneChecksTest {
    private final OrderLedger ledger = new OrderLedger();

    private boolean placeCorrectly(long order) {
        for (Part part : Part.values()) {
            ledger.reserve(part, order);
            ledger.confirm(part, order);
        }
        return true;
    }

    @Test
    void aLockWithTwoHoldersIsNoticed() throws Exception {
        var together = new CyclicBarrier(2);
        LockScene.Mutex broken = work -> {
            together.await();
            work.run();
        };
        var scene = new LockScene(broken, broken);

        for (int i = 0; i < 20 && scene.violation().isEmpty(); i++) {
            scene.step();
        }

        assertThat(scene.violation()).contains("two workers held the lock at the same time");
    }

    @Test
    void aWriteThatIsLostLaterIsNoticed() throws Exception {
        Map<String, String> store = new HashMap<>();
        var scene = new KeysScene(
                new KeysScene.KeyClient() {
                    @Override
                    public void put(String key, String value) {
                        store.put(key, value);
                    }

                    @Override
                    public Optional<String> get(String key) {
                        return Optional.ofNullable(store.get(key));
                    }
                },
                "carts/");
        scene.step();
        assertThat(scene.violation()).isEmpty();

        store.clear();
        scene.settle();

        assertThat(scene.violation().orElseThrow()).contains("has nothing instead of");
    }

    @Test
    void anOrderThatOnlyOneServiceConfirmsIsNoticed() throws Exception {
        var scene = new OrdersScene(ledger, order -> {
            ledger.reserve(Part.STOCK, order);
            ledger.confirm(Part.STOCK, order);
            ledger.cancel(Part.PAYMENT, order);
            return true;
        });

        scene.step();

        assertThat(scene.violation()).contains("an order was both confirmed and undone");
    }

    @Test
    void aCommittedOrderWithoutEffectIsNoticed() throws Exception {
        var scene = new OrdersScene(ledger, _ -> true);

        scene.step();
        scene.settle();

        assertThat(scene.violation()).contains("order 1 did not end as the customer was told");
    }

    @Test
    void shippingDoesNotSettleWhileAMessageIsMissing() throws Exception {
        List<Consumer<String>> handlers = new ArrayList<>();
        List<String> sent = new ArrayList<>();
        var orders = new OrdersScene(ledger, this::placeCorrectly);
        var shipping = new ShippingScene(
                ledger,
                new ShippingScene.Messages() {
                    @Override
                    public void send(String text) {
                        sent.add(text);
                    }

                    @Override
                    public void subscribe(String group, Consumer<String> handler) {
                        handlers.add(handler);
                    }
                },
                "warehouse");
        orders.step();
        assertThat(orders.settle()).isTrue();

        assertThat(shipping.settle()).isFalse();
        sent.forEach(handlers.getFirst());
        assertThat(shipping.settle()).isTrue();
        assertThat(shipping.counts()).isEqualTo("1 placed = 1 shipped");
    }

    @Test
    void aMissingInstanceIsNoticed() throws Exception {
        List<Integer> listed = new ArrayList<>();
        var scene = new ServicesScene(new ServicesScene.Discovery() {
            @Override
            public void register(int port, String zone) {
                listed.add(port);
            }

            @Override
            public List<Integer> ports() {
                return listed;
            }
        });
        scene.step();

        listed.removeLast();
        scene.step();

        assertThat(scene.violation()).contains("only 1 of 2 instances were listed");
    }
}
