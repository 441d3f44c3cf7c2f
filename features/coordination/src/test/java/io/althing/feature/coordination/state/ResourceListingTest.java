package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationFixture.lock;
import static io.althing.feature.coordination.state.CoordinationFixture.permits;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ResourceListingTest {
    private final CoordinationFixture coordinationFixture = new CoordinationFixture();

    private ResourceListing listing() {
        return new ResourceListing(coordinationFixture.store.keys(CoordinationModule.NUMBER), any -> true);
    }

    private List<String> locks(ResourceListing resourceListing, String prefix, int limit) {
        List<String> names = new ArrayList<>();
        @Nullable Bytes after = null;
        do {
            var page = resourceListing.resources(ResourceType.LOCK, Bytes.utf8(prefix), after, limit);
            assertThat(page.items()).hasSizeLessThanOrEqualTo(limit);
            page.items()
                    .forEach(resourceRequest -> names.add(resourceRequest.name().toString()));
            after = page.last();
        } while (after != null);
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
                        .resources(ResourceType.SEMAPHORE, Bytes.EMPTY, null, 9)
                        .items())
                .containsExactly(new ResourceRequest(ResourceType.SEMAPHORE, Bytes.utf8("app/p"), 1));
    }

    @Test
    void prefixesMayEndInTheHighestByte() {
        coordinationFixture.open(1);
        coordinationFixture.acquire(
                1, new ResourceRequest(ResourceType.LOCK, Bytes.wrap(new byte[] {'a', (byte) 0xFF, 1}), 1));
        coordinationFixture.acquire(1, lock("b"));
        var prefix = Bytes.wrap(new byte[] {'a', (byte) 0xFF});
        assertThat(listing().resources(ResourceType.LOCK, prefix, null, 9).items())
                .hasSize(1);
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
        assertThat(resourceListing.counters(Bytes.EMPTY, null, 9).items())
                .containsExactly(new ResourceListing.Counter(Bytes.utf8("mine"), 41));
        assertThat(resourceListing.sessions(0, 9).items())
                .extracting(ResourceListing.Session::label)
                .containsExactly("one");
    }

    private void describe(long session, String label) {
        coordinationFixture.ask(new CoordinationRequest.DescribeSession(session, 3, label));
    }

    @Test
    void sessionsAreListedWithHoldsAndWaitingRequests() {
        coordinationFixture.open(1, 2);
        describe(1, "web");
        describe(2, "batch");
        coordinationFixture.acquire(1, lock("a"), lock("b"));
        coordinationFixture.acquire(2, lock("a"));
        var first = listing().sessions(0, 1);
        assertThat(first.last()).isEqualTo(Bytes.utf8("0000000000000001"));
        var web = first.items().getFirst();
        assertThat(web.holds())
                .extracting(hold -> hold.resourceRequest().name().toString())
                .containsExactly("a", "b");
        assertThat(web.holds().getFirst().token()).isEqualTo(coordinationFixture.token(lock("a")));
        assertThat(web.lockDelaySeconds()).isEqualTo(3);
        var rest = listing().sessions(1, 9);
        assertThat(rest.last()).isNull();
        assertThat(rest.items()).singleElement().satisfies(batch -> {
            assertThat(batch.id()).isEqualTo(2);
            assertThat(batch.holds()).isEmpty();
            assertThat(batch.waits())
                    .extracting(wait -> wait.resourceRequest().name().toString())
                    .containsExactly("a");
        });
        assertThat(listing().label(1)).isEqualTo("web");
        assertThat(listing().label(9)).isEmpty();
    }
}
