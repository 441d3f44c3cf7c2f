package io.althing.protocol.consul.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.format.json.JsonDialect;
import io.althing.platform.program.ProgramException;
import io.althing.protocol.consul.http.ApiException;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FilterTest {
    private static final JsonNode INSTANCE = JsonDialect.LENIENT.parse("""
            {"Node": "web-1", "Port": 443, "Tags": ["v1", "blue"], "EnableTagOverride": false,
             "Meta": {"env": "production", "a.b": "x y"}, "Connect": {"Native": true}, "Address": "",
             "Checks": [{"Status": "passing"}, {"Status": "warning"}]}""");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Node == \"web-1\"",
                "Port == 443",
                "Port != 80",
                "Meta.env == production",
                "Meta[\"a.b\"] == `x y`",
                "Meta.missing != production",
                "Meta.missing is empty",
                "v1 in Tags",
                "v2 not in Tags",
                "Tags contains blue",
                "Tags not contains green",
                "env in Meta",
                "Address is empty and Tags is not empty",
                "Node matches \"^web-[0-9]+$\"",
                "Node not matches `db`",
                "EnableTagOverride == false",
                "Connect.Native == true",
                "Checks.Status == warning and Checks.Status != warning",
                "Meta[\"a.b\"] not contains z",
                "Node == \"\\x77\\145b-1\"",
                "Port == \"0x1bb\"",
                "Proxy.DestinationServiceName == \"\"",
                "Port == 80 or Port == 443 and v1 in Tags",
                "not (Port == 80 or v2 in Tags)",
                "not Port == 80 and v1 in Tags",
                ""
            })
    void anInstanceMatches(String expression) {
        assertThat(Filter.parse(expression).forOneResult().test(INSTANCE)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Port == 80",
                "Meta.missing == production",
                "Port == 443 and v2 in Tags",
                "(Port == 80 or Port == 443) and v2 in Tags",
                "Connect.Native != true",
                "Checks.Status == critical",
                "Meta.missing == \"\""
            })
    void anInstanceDoesNotMatch(String expression) {
        assertThat(Filter.parse(expression).forOneResult().test(INSTANCE)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Node",
                "Node ==",
                "Node == a b",
                "Node = a",
                "(Node == a",
                "Node == a)",
                "Node == a and",
                "Node == invalid-value",
                "\"Node\" == a",
                "Node is full",
                "Node matches `(`",
                "and",
                "\"open"
            })
    void aWrongExpressionIsRefused(String expression) {
        assertThatThrownBy(() -> Filter.parse(expression)).isInstanceOfAny(ApiException.class, ProgramException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Nodes == a", "Port == a", "Tags == v1", "Port is empty"})
    void anExpressionThatDoesNotFitTheObjectIsRefused(String expression) {
        Filter filter = Filter.parse(expression);
        assertThatThrownBy(() -> filter.forOneResult().test(INSTANCE)).isInstanceOf(ApiException.class);
    }

    @Test
    void aRegularExpressionThatOnlyBacktrackingCanRunIsRefused() {
        assertThatThrownBy(() -> Filter.parse("Name matches `" + "(|)".repeat(45) + "(?!)`"))
                .hasMessageContaining("no look-arounds");
    }

    @Test
    void theStepsOfAllObjectsAreLimitedTogether() {
        Filter filter = Filter.parse("Text contains x");
        JsonNode object = JsonDialect.LENIENT.parse("{\"Text\": \"" + "c".repeat(100_000) + "\"}");
        assertThat(filter.apply(Collections.nCopies(100, object))).isEmpty();
        assertThatThrownBy(() -> filter.apply(Collections.nCopies(1_000, object)))
                .hasMessageContaining("takes too long");
    }

    @Test
    void aGroupIsRepeatedAnyNumberOfTimes() {
        Filter filter = Filter.parse("Text matches `^(a|b)*$`");
        JsonNode object = JsonDialect.LENIENT.parse("{\"Text\": \"" + "ab".repeat(20_000) + "\"}");
        assertThat(filter.forOneResult().test(object)).isTrue();
    }

    @Test
    void deepNestingIsRefused() {
        assertThatThrownBy(() -> Filter.parse("(".repeat(5_000) + "a == b")).hasMessageContaining("nested");
    }
}
