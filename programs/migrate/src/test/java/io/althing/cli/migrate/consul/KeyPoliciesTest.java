package io.althing.cli.migrate.consul;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KeyPoliciesTest {
    private static String rule(String kind, String name, String policy) {
        return kind + " \"" + name + "\" { policy = \"" + policy + "\" }\n";
    }

    @Test
    void onlyTheCopiedKeysBecomeReadOnly() {
        String others = rule("key_prefix", "", "write") + rule("key", "app/secret", "deny");
        assertThat(KeyPolicies.readOnly(others + rule("key", "app/a", "write"), "app/"))
                .isEqualToIgnoringWhitespace(
                        others + rule("key", "app/a", "read") + rule("key_prefix", "app/", "list"));
    }

    @Test
    void rulesThatCannotBeChangedSafelyAreRefused() {
        assertThat(KeyPolicies.readOnly("{\"key_prefix\":{\"\":{\"policy\":\"write\"}}}", "app/"))
                .isNull();
        assertThat(KeyPolicies.readOnly(rule("key_prefix", "a", "deny"), "app/"))
                .isNull();
    }
}
