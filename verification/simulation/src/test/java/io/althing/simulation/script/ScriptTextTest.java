package io.althing.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ScriptTextTest {
    @Test
    void formattedScriptsCanBeParsed() {
        for (long seed = 1; seed <= 200; seed++) {
            SimulationScript simulationScript = SimulationScript.draw(seed);
            assertThat(ScriptText.parse("# a comment\n\n" + ScriptText.format(simulationScript)))
                    .isEqualTo(simulationScript);
        }
    }

    @Test
    void anInvalidLineIsShown() {
        String good = ScriptText.format(SimulationScript.draw(1));
        assertThatThrownBy(() -> ScriptText.parse(good + "at 5 explode 1 2"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at 5 explode 1 2")
                .hasMessageContaining("power-loss");
        assertThatThrownBy(() -> ScriptText.parse(good + "what is this"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("what is this");
        assertThatThrownBy(() -> ScriptText.parse(good + "gravity 9.81"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("gravity");
        assertThatThrownBy(() -> ScriptText.parse(good.replace("clients ", "# clients ")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("clients is missing");
        assertThatThrownBy(() -> ScriptText.parse(good.replaceFirst("keys .*", "keys some")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("keys is not a number: some");
        assertThatThrownBy(() -> ScriptText.parse(good + "controllers 0"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("controllers is neither true nor false: 0");
    }

    @Test
    void controllersRunUnlessAScriptTurnsThemOff() {
        String drawn = ScriptText.format(SimulationScript.draw(1));
        assertThat(drawn).contains("controllers true\n");
        String silent = drawn.replace("controllers true\n", "");
        assertThat(ScriptText.parse(silent).simConditions().controllers()).isTrue();
        assertThat(ScriptText.parse(silent + "controllers false")
                        .simConditions()
                        .controllers())
                .isFalse();
    }

    @Test
    void aSeedHasSomeKindsOfFaultsAndNotOthers() {
        long[] acts = new long[SimFaultKind.values().length];
        for (long seed = 0; seed < 300; seed++) {
            SimulationScript.draw(SimulationScript.FIRST_OLD_COPY_SEED + seed).scheduledFaults().stream()
                    .map(scheduledFault -> scheduledFault.simFaultKind().ordinal())
                    .distinct()
                    .forEach(act -> acts[act]++);
        }
        for (SimFaultKind simFaultKind : SimFaultKind.values()) {
            assertThat(acts[simFaultKind.ordinal()])
                    .as("seeds with %s", simFaultKind)
                    .isPositive()
                    .isLessThan(simFaultKind == SimFaultKind.HEAL || simFaultKind == SimFaultKind.RESTART ? 301 : 270);
        }
    }
}
