package io.althing.store.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.command.EntryResultBudget;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FairSharesTest {
    private static long fill(FairSlots slots, String owner) {
        return Stream.generate(() -> owner).takeWhile(slots::tryAcquire).count();
    }

    @Test
    void theLastEighthIsKeptForSmallOwners() {
        var slots = new FairSlots(256);
        assertThat(fill(slots, "shop")).isEqualTo(224);
        assertThat(fill(slots, "bank")).isEqualTo(9);
    }

    @Test
    void workWithoutAnOwnerGetsTheWholeCapacity() {
        assertThat(fill(new FairSlots(256), FairShares.NO_OWNER)).isEqualTo(256);
    }

    @Test
    void aBoundedListDropsTheOldestEntriesOfTheOwnerWhoHasTheMost() {
        assertThat(FairShares.surplus(List.of("b1", "s1", "b2", "s2", "s3", "s4"), 4, each -> each.charAt(0)))
                .containsExactly("s1", "s2", "b1", "s3");
    }

    @Test
    void busyOwnersEndUpWithEqualNumbersOfSlots() {
        record Running(String owner, CompletableFuture<Boolean> end) {}
        var executor = new FairExecutor(64);
        var running = new ArrayDeque<Running>();
        for (int i = 0; i < 1_000; i++) {
            var task = new Running(i < 500 ? "shop" : "bank", new CompletableFuture<>());
            // A caller that gives up must not lose the slot.
            executor.submit(task.owner, () -> {
                        running.add(task);
                        return task.end;
                    })
                    .cancel(false);
        }
        assertThat(running).hasSize(59);

        IntStream.range(0, 200).forEach(_ -> running.remove().end.complete(true));

        assertThat(running)
                .hasSize(56)
                .filteredOn(each -> each.owner.equals("bank"))
                .hasSize(28);
    }

    @Test
    void manyWaitingTasksThatEndAtOnceAllRun() {
        var executor = new FairExecutor(1);
        var first = new CompletableFuture<Boolean>();
        var results = Stream.generate(() -> executor.submit("shop", () -> first))
                .limit(20_000)
                .toList();

        first.complete(true);

        assertThat(results).allMatch(each -> each.getNow(false));
    }

    @Test
    void theResultOfOneTeamFitsIntoAnEntryThatAnotherHasFilled() {
        var budget = new EntryResultBudget();
        budget.begin("shop");
        budget.reserve(EntryResultBudget.BYTES_MAX);
        budget.begin("shop");
        assertThat(budget.tryReserve(100_000)).isFalse();
        budget.begin("bank");
        assertThat(budget.tryReserve(100_000)).isTrue();
    }
}
