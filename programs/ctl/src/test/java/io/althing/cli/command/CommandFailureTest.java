package io.althing.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.error.RefusedException;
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
}
