package io.althing.client.transaction.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class JdbcSchemaTest {
    @ParameterizedTest
    @EnumSource
    void theDocumentationHasTheStatementsOfEachDatabase(Dialect dialect) throws Exception {
        try (InputStream script = JdbcSchema.class.getResourceAsStream(dialect.script())) {
            assertThat(Files.readString(Path.of("../../docs/use/transactions.md")))
                    .contains(new String(script.readAllBytes(), StandardCharsets.UTF_8).strip());
        }
    }
}
