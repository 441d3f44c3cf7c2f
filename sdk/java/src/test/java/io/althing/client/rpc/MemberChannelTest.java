package io.althing.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.net.URI;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MemberChannelTest {
    private static final Status UNTRUSTED = Status.UNAVAILABLE.withDescription("untrusted certificate");
    private static final Status TOO_LATE = Status.DEADLINE_EXCEEDED.withDescription("too late");

    private final ManagedChannel channel = Grpc.newChannelBuilder("127.0.0.1:1", InsecureChannelCredentials.create())
            .build();
    private final MemberChannel member = new MemberChannel(URI.create("https://127.0.0.1:1"), channel);

    @AfterEach
    void close() {
        channel.shutdownNow();
    }

    @Test
    void aTimeoutDoesNotHideWhyTheAttemptsBeforeItFailed() {
        member.failed(UNTRUSTED);
        member.failed(TOO_LATE);
        member.failed(TOO_LATE);
        assertThat(member.toString()).containsOnlyOnce("untrusted certificate").containsOnlyOnce("too late");
    }

    @Test
    void aFailureBeforeTheLastResponseIsNotReported() {
        member.failed(UNTRUSTED);
        member.answered();
        member.failed(TOO_LATE);
        assertThat(member.toString()).contains("too late").doesNotContain("untrusted certificate");
    }

    @Test
    void aTimeoutIsDescribedWithoutTheDetailsOfGrpc() {
        String details = "CallOptions deadline exceeded after 0.9s. [closed=[], open=[[waiting_for_connection]]]";
        assertThat(StatusErrors.describe(Status.DEADLINE_EXCEEDED.withDescription(details)))
                .isEqualTo("no connection in time");
    }
}
