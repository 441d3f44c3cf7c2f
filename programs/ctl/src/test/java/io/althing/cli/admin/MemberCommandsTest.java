package io.althing.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.admin.ClusterMember;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberCommandsTest {
    @Test
    void aNameThatAMemberSharesWithItsReplacementSelectsNeither() {
        var old = new ClusterMember(0xa1, "m2", List.of("http://10.0.0.2:2380"), List.of(), false);
        var replacement = new ClusterMember(0xb2, "m2", List.of("http://10.0.0.9:2380"), List.of(), true);
        List<ClusterMember> all = List.of(old, replacement);

        assertThatThrownBy(() -> MemberCommands.find(all, "m2")).hasMessageContainingAll("a1", "b2", "its id");
        assertThat(MemberCommands.find(all, "b2")).isEqualTo(replacement);
    }
}
