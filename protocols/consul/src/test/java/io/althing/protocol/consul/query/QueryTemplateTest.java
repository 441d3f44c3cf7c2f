package io.althing.protocol.consul.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.consul.state.PreparedQuery;
import io.althing.platform.program.ProgramException;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class QueryTemplateTest {
    /// @param service the text that stands for the service
    private static String render(String regexp, String service, String name) {
        var target = new PreparedQuery.Target(
                service,
                0,
                List.of(),
                false,
                List.of(),
                "",
                List.of(),
                Collections.emptySortedMap(),
                Collections.emptySortedMap());
        var template = new PreparedQuery.Template(true, regexp, false);
        var query = new PreparedQuery(new UUID(1, 2), "find-", null, "", template, target, "");
        return QueryTemplate.render(query, name).target().service();
    }

    @Test
    void variablesStandForPartsOfTheName() {
        assertThat(render("", "${name.full} ${ name.prefix } ${name.suffix} ${other}", "find-db"))
                .isEqualTo("find-db find- db ");
        assertThat(render("^find-(.*)-(.*)$", "${match(2)}.${match(1)}${match(3)}", "find-db-v1"))
                .isEqualTo("v1.db");
    }

    @Test
    void expensiveRegularExpressionsAreRefused() {
        String name = "ab".repeat(20_000);
        assertThatThrownBy(() -> render("^(a|b){900}$", "db", name)).isInstanceOf(ProgramException.class);
        assertThatThrownBy(() -> render("^(a|aa)+\\1x", "db", "a".repeat(60) + "b"))
                .isInstanceOf(ProgramException.class);
    }

    @Test
    @Timeout(60)
    void textsWithoutTheEndOfAVariableCostLittle() {
        for (String text : List.of("${" + " ".repeat(60_000), "${".repeat(30_000))) {
            assertThat(render("", text, "find-db")).isEqualTo(text);
        }
    }
}
