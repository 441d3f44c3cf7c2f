package io.althing.protocol.kubernetes.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.CompetingTeams;
import io.althing.platform.SoloServer;
import io.althing.store.memory.HeapShare;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CallsInProgressTest {

    @Test
    void aTeamLeavesSlotsForAnother() {
        try (var server = new SoloServer()) {
            CompetingTeams.addTo(server.member);
            var calls = new CallsInProgress(server.member.memory(HeapShare.WORK));
            IntStream.range(0, 896).forEach(_ -> calls.admit(CompetingTeams.SHOP, 0));

            assertThatThrownBy(() -> calls.admit(CompetingTeams.SHOP, 0)).hasMessageContaining("Too many requests");
            calls.admit(CompetingTeams.BANK, 0).close();
        }
    }
}
