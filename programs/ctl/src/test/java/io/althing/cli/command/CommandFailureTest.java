package io.althing.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.error.RefusedException;
import io.althing.client.error.UnavailableException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandFailureTest {
    /// The cluster reports the ID if both attempts fall within one second, and otherwise the peer URLs.
    @ParameterizedTest
    @ValueSource(strings = {"etcdserver: member ID already exist", "etcdserver: Peer URLs already exists"})
    void aRepeatedAdditionOfAMemberNamesTheNextStep(String answer) {
        assertThat(CommandFailure.explain(new RefusedException("addition of a member: " + answer, null)))
                .endsWith("start it, or remove it first");
    }

    @Test
    void theReportOfAStoppedMemberDoesNotAdviseToStartACluster() {
        var failure = new UnavailableException("tried: [http://127.0.0.1:22379 (Connection refused)]", null);

        assertThat(CommandFailure.explain(failure)).contains("althing up");
        assertThat(CommandFailure.explainForMember(failure)).isEqualTo(failure.getMessage());
    }

    @Test
    void thePortOfAnotherProtocolIsNamedAsTheCause() {
        String answer = "First received frame was not SETTINGS. Hex dump for first 5 bytes: 485454502f";
        assertThat(CommandFailure.explain(new UnavailableException(answer, null)))
                .contains("that port serves only HTTP/1");
        assertThat(CommandFailure.explain(new UnavailableException(answer.replace("485454502f", "2d45525220"), null)))
                .contains("that port serves another protocol");
    }
}
