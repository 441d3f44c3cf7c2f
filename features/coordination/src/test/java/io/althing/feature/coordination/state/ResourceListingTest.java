package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationFixture.lock;
import static io.althing.feature.coordination.state.CoordinationFixture.permits;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.state.Row;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResourceListingTest {
    private final CoordinationFixture coordinationFixture = new CoordinationFixture();

    private ResourceListing listing() {
        return new ResourceListing(coordinationFixture.store.keys(CoordinationModule.NUMBER), any -> true);
    }

    private List<String> locks(ResourceListing resourceListing, String prefix, int limit) {
        List<String> names = new ArrayList<>();
        String after = "";
        do {
            var page = resourceListing.resources(ResourceType.LOCK, Bytes.utf8(prefix), after, limit);
            assertThat(page.rows()).hasSizeLessThanOrEqualTo(limit);
            page.rows().forEach(row -> names.add(row.key().name().toString()));
            after = page.token();
        } while (!after.isEmpty());
        return names;
    }

    @Test
    void resourcesAreListedByNameWithAnyPageSize() {
        coordinationFixture.open(1);
        for (String name : new String[] {"a", "app/1", "app/2", "app/22", "b", "ÿ"}) {
            coordinationFixture.acquire(1, lock(name));
        }
        coordinationFixture.ask(new CoordinationRequest.ResizeSemaphore(permits("app/p", 3)));
        for (int limit = 1; limit <= 7; limit++) {
            assertThat(locks(listing(), "", limit)).containsExactly("a", "app/1", "app/2", "app/22", "b", "ÿ");
            assertThat(locks(listing(), "app/", limit)).containsExactly("app/1", "app/2", "app/22");
        }
        assertThat(listing()
                        .resources(ResourceType.SEMAPHORE, Bytes.EMPTY, "", 9)
                        .rows())
                .extracting(Row::key)
                .containsExactly(permits("app/p", 1).id());
    }

    @Test
    void prefixesMayEndInTheHighestByte() {
        coordinationFixture.open(1);
        coordinationFixture.acquire(
                1, new ResourceRequest(ResourceType.LOCK, Bytes.wrap(new byte[] {'a', (byte) 0xFF, 1}), 1));
        coordinationFixture.acquire(1, lock("b"));
        var prefix = Bytes.wrap(new byte[] {'a', (byte) 0xFF});
        assertThat(listing().resources(ResourceType.LOCK, prefix, "", 9).rows()).hasSize(1);
    }

    @Test
    void unreadableNamesAreLeftOut() {
        coordinationFixture.open(1, 2);
        coordinationFixture.acquire(1, lock("mine"));
        coordinationFixture.acquire(2, lock("secret"));
        coordinationFixture.ask(new CoordinationRequest.ChangeCounter(
                Bytes.utf8("secret"), 5, CoordinationRequest.CounterChange.ADD, 1, 0));
        coordinationFixture.ask(new CoordinationRequest.ChangeCounter(
                Bytes.utf8("mine"), 6, CoordinationRequest.CounterChange.ADD, 41, 0));
        describe(1, "one");
        describe(2, "two");
        var resourceListing = new ResourceListing(
                coordinationFixture.store.keys(CoordinationModule.NUMBER),
                name -> name.toString().equals("mine"));
        assertThat(locks(resourceListing, "", 1)).containsExactly("mine");
        assertThat(resourceListing.counters(Bytes.EMPTY, "", 9).rows())
                .extracting(row -> row.key() + " " + row.value().number())
                .containsExactly("mine 41");
        assertThat(resourceListing.sessions("", 9, _ -> false).rows())
                .extracting(row -> row.value().label())
                .containsExactly("one");
    }

    @Test
    void aPageTokenNamesOnlyWhatTheCallerMayRead() {
        coordinationFixture.open(1);
        coordinationFixture.acquire(1, lock("a"), lock("b secret"), lock("c"));
        var resourceListing = new ResourceListing(
                coordinationFixture.store.keys(CoordinationModule.NUMBER),
                name -> !name.toString().contains("secret"));
        String token =
                resourceListing.resources(ResourceType.LOCK, Bytes.EMPTY, "", 1).token();
        assertThat(CoordinationTables.RESOURCES.keyOf(
                        Bytes.wrap(Base64.getUrlDecoder().decode(token))))
                .isEqualTo(lock("a").id());
        assertThat(resourceListing
                        .resources(ResourceType.LOCK, Bytes.EMPTY, token, 1)
                        .token())
                .isEmpty();
    }

    private void describe(long session, String label) {
        coordinationFixture.ask(new CoordinationRequest.DescribeSession(session, 3, label, "", null));
    }

    @Test
    void sessionsAreListedWithHoldsAndWaitingRequests() {
        coordinationFixture.open(1, 2);
        describe(1, "web");
        describe(2, "batch");
        coordinationFixture.acquire(1, lock("a"), lock("b"));
        coordinationFixture.acquire(2, lock("a"));
        var first = listing().sessions("", 1, _ -> false);
        var web = first.rows().getFirst();
        assertThat(web.key()).isEqualTo(1);
        assertThat(web.value().lockDelaySeconds()).isEqualTo(3);
        assertThat(listing().holds(1))
                .extracting(hold -> hold.resource().name().toString())
                .containsExactly("a", "b");
        assertThat(listing().holds(1).getFirst().token()).isEqualTo(coordinationFixture.token(lock("a")));
        var rest = listing().sessions(first.token(), 9, _ -> false);
        assertThat(rest.token()).isEmpty();
        assertThat(rest.rows()).extracting(Row::key).containsExactly(2L);
        assertThat(listing().holds(2)).isEmpty();
        assertThat(listing().waits(2))
                .extracting(wait -> wait.resource().name().toString())
                .containsExactly("a");
        assertThat(coordinationFixture.look().labelOf(1)).isEqualTo("web");
        assertThat(coordinationFixture.look().labelOf(9)).isEmpty();
    }
}
