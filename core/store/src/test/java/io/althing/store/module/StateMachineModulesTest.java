package io.althing.store.module;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class StateMachineModulesTest {
    private static ScriptModule module(int number, String name) {
        return new ScriptModule(number, name);
    }

    @Test
    void areSortedByNumber() {
        var modules = StateMachineModules.of(module(9, "nine"), module(4, "four"));

        assertThat(modules.numbers()).containsExactly(4, 9);
        assertThat(modules.find(9)).isEqualTo(module(9, "nine"));
        assertThat(modules.find(5)).isNull();
    }

    @Test
    void refuseTwoOfOneNumberOrName() {
        assertThatThrownBy(() -> StateMachineModules.of(module(4, "one"), module(4, "other")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("one (number 4, ")
                .hasMessageContaining("other (number 4, ")
                .hasMessageContaining("class path");
        assertThatThrownBy(() -> StateMachineModules.of(module(4, "same"), module(5, "same")))
                .hasMessageContaining("same (number 5, ");
    }

    @Test
    void refuseNumbersThatDoNotFitOnDisk() {
        assertThatThrownBy(() -> StateMachineModules.of(module(0, "clients"))).hasMessageContaining("from 1 to 255");
        assertThatThrownBy(() -> StateMachineModules.of(module(256, "large"))).hasMessageContaining("from 1 to 255");
    }
}
