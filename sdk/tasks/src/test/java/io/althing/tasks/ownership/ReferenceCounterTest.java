package io.althing.tasks.ownership;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReferenceCounterTest {
    private final Deque<Runnable> network = new ArrayDeque<>();
    private final Map<String, ReferenceCounter> counters = new HashMap<>();
    private final List<OwnedKey> freed = new ArrayList<>();
    private final ReferenceCounter owner = counter("owner");
    private final ReferenceCounter borrower = counter("borrower");
    private final OwnedKey key = new OwnedKey("owner", 1);

    private ReferenceCounter counter(String name) {
        ReferenceCounter counter = new ReferenceCounter(name, new ReferenceCounter.Effects() {
            @Override
            public void send(String process, ReferenceCounter.Notice notice, OwnedKey about) {
                network.add(() -> requireNonNull(counters.get(process)).receive(name, notice, about));
            }

            @Override
            public void free(OwnedKey about) {
                freed.add(about);
            }
        });
        counters.put(name, counter);
        return counter;
    }

    private void deliver() {
        while (!network.isEmpty()) {
            network.remove().run();
        }
    }

    @Test
    void anObjectLivesUntilItsLastBorrowerDies() {
        owner.acquire(key);
        borrower.acquire(key);
        borrower.whenRegistered(() -> owner.release(key));
        deliver();
        assertThat(owner.holders(key)).containsExactly("borrower");
        owner.processDied("borrower");
        assertThat(freed).containsExactly(key);
    }

    @Test
    void aContainerIsReleasedOnlyAfterWhatWasReadFromItIsRegistered() {
        OwnedKey container = new OwnedKey("borrower", 1);
        owner.acquire(key);
        borrower.acquire(container);
        borrower.acquire(key);
        borrower.release(container);
        assertThat(freed).isEmpty();
        deliver();
        assertThat(freed).containsExactly(container);
    }
}
