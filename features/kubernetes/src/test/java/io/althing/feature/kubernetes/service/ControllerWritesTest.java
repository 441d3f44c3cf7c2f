package io.althing.feature.kubernetes.service;

import static io.althing.feature.kubernetes.service.SoloApi.MAPS;
import static io.althing.feature.kubernetes.service.SoloApi.OPTIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.platform.SoloMember;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.controller.HistoryLimit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ControllerWritesTest {
    private final SoloApi solo = new SoloApi(null);

    @AfterEach
    void close() {
        solo.close();
    }

    @Test
    void aControllersWriteCarriesItsTermAndEndsOnItsThread() {
        var thread = new CompletableFuture<String>();
        solo.context
                .controllers()
                .start(
                        "leading",
                        List.of(ControllerSpec.atLeader(
                                "writer",
                                context -> _ -> solo.service
                                        .forController(context)
                                        .create(MAPS, MAPS.newObject("default", "m"), OPTIONS)
                                        .handle((_, failure) -> {
                                            thread.complete(Thread.currentThread()
                                                            .getName() + " in term " + context.term() + ": " + failure);
                                            return Controller.IDLE;
                                        }))));
        assertThat(thread.join()).startsWith("leading-").endsWith(" in term " + SoloMember.TERM + ": null");
    }

    @Test
    void theStoreIsCompactedToTheLaterHalfOfWhatMayBeWritten() {
        solo.create(MAPS, "m", "{}");
        var started = new CompletableFuture<Boolean>();
        var limit = HistoryLimit.of(
                "history", ObjectState.MACHINE, ObjectTables.OBJECTS.all().range(), _ -> 20_000);
        solo.context.controllers().start("leading", List.of(limit, ControllerSpec.atLeader("later", _ -> _ -> {
            started.complete(true);
            return Controller.next(Controller.IDLE);
        })));
        started.join();
        long first = solo.revision();
        for (int i = 0; i < 1_000 && solo.member.store().compactedRevision() < 0; i++) {
            solo.patch(MAPS, "m", "{'data':{'a':'" + i + "x".repeat(1_000) + "'}}");
        }
        assertThat(solo.member.store().compactedRevision()).isBetween(first + 6, solo.revision() - 6);
    }
}
