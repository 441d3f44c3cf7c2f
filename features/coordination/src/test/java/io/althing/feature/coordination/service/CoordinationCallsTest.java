package io.althing.feature.coordination.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.SoloMember;
import io.althing.store.cluster.FeatureLevel;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CoordinationCallsTest {
    @Test
    void requestsAreRefusedBelowTheirFeatureLevel() {
        try (SoloMember old = new SoloMember(FeatureLevel.FOLLOWER_SNAPSHOTS)) {
            List<Throwable> errors = new ArrayList<>();
            new CoordinationCalls(old)
                    .checked(
                            new StreamObserver<Object>() {
                                @Override
                                public void onNext(Object response) {}

                                @Override
                                public void onError(Throwable error) {
                                    errors.add(error);
                                }

                                @Override
                                public void onCompleted() {}
                            },
                            () -> errors.add(new AssertionError("the request was executed")));
            assertThat(errors).singleElement().asString().contains("upgrade them");
        }
    }
}
