package io.althing.feature.kubernetes.service;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.CompetingTeams;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerSpec;
import io.althing.store.share.FairShares;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ControllerLinkTest {
    @Test
    void aLongRequestPausesTheTeamOfItsNamespace() {
        assertThat(pausedAfterLongRequest("shop")).containsExactly("shop");
    }

    @Test
    void aLongRequestForAnObjectWithoutANamespacePausesNoOwner() {
        assertThat(pausedAfterLongRequest("")).isEmpty();
    }

    /// Returns the owners that are paused directly after a request that has used up the burst of two seconds.
    private static List<String> pausedAfterLongRequest(String namespace) {
        var paused = new CompletableFuture<List<String>>();
        try (var solo = new SoloApi(null)) {
            CompetingTeams.addTo(solo.context.member());
            solo.context.controllers().start("test", List.of(ControllerSpec.atLeader("long", context -> {
                var link = new ControllerLink(context);
                var _ = link.begin(namespace, () -> {
                    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
                    while (System.nanoTime() - endNanos < 0) {
                        LockSupport.parkNanos(endNanos - System.nanoTime());
                    }
                    link.execute(() -> paused.complete(Stream.of("shop", "bank", FairShares.NO_OWNER)
                            .filter(context.throttle()::isPaused)
                            .toList()));
                    return completedFuture(null);
                });
                return _ -> Controller.next(Controller.IDLE);
            })));
            return paused.orTimeout(60, TimeUnit.SECONDS).join();
        }
    }
}
