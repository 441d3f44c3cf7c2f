package io.althing.feature.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.feature.Features;
import io.althing.platform.state.Refusal;
import io.althing.store.Store;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Random requests, compared step by step with a simple model, and invariants that hold in any
/// case.
class LockManagerModelTest {
    private static final int STEPS = 2_000;
    private static final int SEEDS = 4 * Integer.getInteger("althing.effort", 1);
    private static final List<ResourceRequest> RESOURCES = List.of(
            CoordinationFixture.lock("a"),
            CoordinationFixture.lock("b"),
            CoordinationFixture.lock("c"),
            CoordinationFixture.permits("pool", 1),
            new ResourceRequest(ResourceType.ELECTION, Bytes.utf8("a"), ResourceRequest.ALL));

    @TestFactory
    List<DynamicTest> requestsHaveTheOutcomeOfTheModel() {
        return LongStream.range(0, SEEDS)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> new Run(seed).run()))
                .toList();
    }

    private static final class Run {
        private final Random random;
        private final CoordinationFixture coordinationFixture = new CoordinationFixture();
        private final LockQueueModel model = new LockQueueModel(Map.of("SEMAPHORE pool", 5));
        private final Map<String, Long> tokens = new HashMap<>();
        private final TreeMap<Long, Long> sessions = new TreeMap<>();
        private long lastSession;
        private long lastRequest;

        Run(long seed) {
            this.random = new Random(seed);
        }

        void run() {
            coordinationFixture.ask(new CoordinationRequest.ResizeSemaphore(CoordinationFixture.permits("pool", 5)));
            for (int step = 0; step < STEPS; step++) {
                while (sessions.size() < 4) {
                    sessions.put(++lastSession, 0L);
                    coordinationFixture.open(lastSession);
                }
                step();
                compare(step);
            }
            // All remaining keys are deleted with the sessions.
            List.copyOf(sessions.keySet()).forEach(coordinationFixture::expire);
            assertThat(coordinationFixture
                            .store
                            .keys(CoordinationModule.NUMBER)
                            .range(new KeyRange(Bytes.EMPTY, null), 10))
                    .as("nothing but the semaphore is left")
                    .hasSize(1);
        }

        private void step() {
            var who = owner();
            switch (random.nextInt(20)) {
                case 0 -> endOne();
                case 1 -> reopen();
                case 2, 3 -> cancel(who);
                case 4, 5, 6, 7, 8, 9 -> release(who);
                default -> acquire(who);
            }
        }

        private OwnerId owner() {
            var all = new ArrayList<>(sessions.keySet());
            return new OwnerId(all.get(random.nextInt(all.size())), "owner " + random.nextInt(2));
        }

        private List<ResourceRequest> parts() {
            var resourceRequests = new ArrayList<ResourceRequest>();
            int wanted = random.nextInt(4) == 0 ? 1 + random.nextInt(3) : 1;
            while (resourceRequests.size() < wanted) {
                var resource = RESOURCES.get(random.nextInt(RESOURCES.size()));
                if (resourceRequests.stream().noneMatch(other -> other.id().equals(resource.id()))) {
                    int units = resource.resourceType() == ResourceType.SEMAPHORE
                            ? 1 + random.nextInt(3)
                            : resource.resourceType() == ResourceType.LOCK && random.nextBoolean()
                                    ? 1
                                    : ResourceRequest.ALL;
                    resourceRequests.add(new ResourceRequest(resource.resourceType(), resource.name(), units));
                }
            }
            return resourceRequests;
        }

        private void acquire(OwnerId who) {
            var resourceRequests = parts();
            var ask = new CoordinationRequest.Acquire(
                    who, ++lastRequest, resourceRequests, CoordinationRequest.AcquireOptions.WAIT, Bytes.EMPTY);
            boolean isUpgrade = resourceRequests.stream()
                    .anyMatch(resourceRequest -> resourceRequest.isExclusive()
                            && model.holds(resourceRequest, who)
                            && !model.holdsAlone(resourceRequest, who));
            var coordinationResponse = coordinationFixture.ask(ask);
            if (isUpgrade) {
                assertThat(coordinationResponse).isInstanceOf(Refusal.class);
                return;
            }
            boolean isHeld = model.acquire(who, lastRequest, resourceRequests);
            assertThat(coordinationResponse)
                    .isInstanceOf(isHeld ? CoordinationResponse.Granted.class : CoordinationResponse.Waiting.class);
            if (random.nextInt(4) == 0) {
                assertThat(coordinationFixture.ask(ask)).as("asked again").isEqualTo(coordinationResponse);
            }
        }

        private void release(OwnerId who) {
            var resourceRequest = parts().getFirst();
            var ask = new CoordinationRequest.Release(who, ++lastRequest, List.of(resourceRequest), false);
            var coordinationResponse = coordinationFixture.ask(ask);
            assertThat(coordinationResponse)
                    .isInstanceOf(
                            model.release(who, resourceRequest) ? CoordinationResponse.Released.class : Refusal.class);
        }

        private void cancel(OwnerId who) {
            for (var each : model.line) {
                if (each.who().equals(who)) {
                    coordinationFixture.ask(
                            new CoordinationRequest.Cancel(who, each.request(), each.resources(), false));
                    model.cancel(who);
                    var late = new CoordinationRequest.Acquire(
                            who,
                            each.request(),
                            each.resources(),
                            CoordinationRequest.AcquireOptions.WAIT,
                            Bytes.EMPTY);
                    assertThat(coordinationFixture.ask(late))
                            .as("comes late")
                            .isEqualTo(new CoordinationResponse.Cancelled());
                    return;
                }
            }
        }

        private void endOne() {
            long session = owner().session();
            sessions.remove(session);
            model.end(session);
            if (random.nextBoolean()) {
                coordinationFixture.expire(session);
            } else {
                coordinationFixture.close(session);
            }
        }

        private void reopen() {
            coordinationFixture.store.flush();
            coordinationFixture.store.close();
            coordinationFixture.store = Store.open(coordinationFixture.home.open(), Features.stateMachines());
        }

        private void compare(int step) {
            CoordinationModule.MACHINE.checkInvariants(coordinationFixture.store.keys(CoordinationModule.NUMBER));
            for (ResourceRequest resource : RESOURCES) {
                var resourceStatus = coordinationFixture.look().status(resource.id(), 1000);
                assertThat(resourceStatus.holders())
                        .as("holders after step %s", step)
                        .hasSize(model.holders(resource));
                assertThat(resourceStatus.holdersCount()).isEqualTo(model.holders(resource));
                for (var holder : resourceStatus.holders()) {
                    assertThat(model.has(resource, holder.ownerId(), holder.exclusive(), holder.shared()))
                            .as("step %s: %s", step, holder)
                            .isTrue();
                    checkToken(resource, holder);
                }
                checkAloneness(resourceStatus);
                assertThat(resourceStatus.inLine())
                        .extracting(CoordinationQueries.QueuedOwner::ownerId)
                        .containsExactlyElementsOf(model.line.stream()
                                .filter(each -> each.resources().stream()
                                        .anyMatch(other -> other.id().equals(resource.id())))
                                .map(LockQueueModel.Waits::who)
                                .toList());
            }
        }

        private static void checkAloneness(CoordinationQueries.ResourceStatus resourceStatus) {
            long alone = resourceStatus.holders().stream()
                    .filter(holder -> holder.exclusive() > 0)
                    .count();
            assertThat(alone == 0 || resourceStatus.holders().size() == 1).isTrue();
        }

        /// A new token is greater than all earlier ones.
        private void checkToken(ResourceRequest resource, CoordinationQueries.Holder holder) {
            String held = resource.resourceType() + " " + resource.name() + " " + holder.ownerId();
            Long known = tokens.get(held);
            String greatest = resource.resourceType() + " " + resource.name();
            if (known == null || known != holder.token()) {
                assertThat(holder.token()).isGreaterThanOrEqualTo(tokens.getOrDefault(greatest, 0L));
                boolean isAlone = holder.exclusive() > 0;
                assertThat(isAlone && holder.token() == tokens.getOrDefault(greatest, 0L))
                        .isFalse();
                tokens.put(held, holder.token());
                tokens.merge(greatest, holder.token(), Math::max);
            }
        }
    }
}
