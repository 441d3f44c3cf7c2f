package io.althing.agent.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeOptionsTest {
    private static NodeOptions parse(String flags) {
        return NodeOptions.parse(List.of(("--node --server a:6443 " + flags).split(" ")), Map.of());
    }

    @Test
    void theFlagWithANameIsStillThatOfTheRegistry() {
        assertThat(NodeOptions.isSelected(List.of("--node", "web1", "--server", "a")))
                .isFalse();
        assertThat(NodeOptions.isSelected(List.of("--node", "--server", "a"))).isTrue();
        assertThat(NodeOptions.isSelected(List.of("--server", "a", "--node"))).isTrue();
    }

    @Test
    void commandsAreOffUnlessTheyAreTurnedOn() {
        assertThat(parse("").runsCommands()).isFalse();
        assertThat(parse("--enable-commands").runsCommands()).isTrue();
        assertThatThrownBy(() -> parse("--enable-commands=false")).hasMessage("--enable-commands takes no value");
    }

    @Test
    void aTokenFileDoesNotHideTheTokenOfTheVariable() {
        var flags = List.of("--node", "--server=a:6443", "--token-file=token");
        assertThatThrownBy(() -> NodeOptions.parse(flags, Map.of("ALTHING_AGENT_TOKEN", "a")))
                .hasMessageStartingWith("ALTHING_AGENT_TOKEN has no effect with --token-file");
    }

    @Test
    void anErrorNamesItsFlag() {
        for (String wrong : List.of(
                "--pod-ports 9-1",
                "--taints a=b",
                "--labels a",
                "--capacity cpu=x",
                "--address 0.0.0.0",
                "--labels a=1 --labels b=2",
                "--cacert ca.crt",
                "--gossip a")) {
            assertThatThrownBy(() -> parse(wrong)).hasMessageContaining(wrong.substring(0, wrong.indexOf(' ')));
        }
    }
}
