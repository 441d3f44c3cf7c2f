package io.althing.feature.kubernetes.service;

import static io.althing.feature.kubernetes.service.SoloApi.MAPS;
import static io.althing.feature.kubernetes.service.SoloApi.OPTIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.SoloMember;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerSpec;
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
}
