package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.InstanceHealth;
import io.althing.api.v1.SessionState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/// Checks [Mapping] and all its uses. This module has the members and the SDK on its class path.
public class MappingTest {
    public record Session(String label, Duration ttl, Optional<Instant> since) {}

    public record OtherName(String title) {}

    public record OtherType(long label) {}

    public record OtherUnit(long ttlMillis) {}

    enum FewerConstants {
        PASSING,
        CRITICAL
    }

    @Test
    void everyMappingOfTheProductFitsItsTypes() throws Exception {
        var softly = new SoftAssertions();
        int count = 0;
        for (String folder : List.of("features", "platform", "sdk/java")) {
            try (var files = Files.walk(Path.of("../..", folder))) {
                for (Path file : files.filter(each -> each.toString().matches(".*/src/main/java/.*java"))
                        .toList()) {
                    if (Files.readString(file).contains(Mapping.class.getName())) {
                        String name = file.toString()
                                .replaceAll(".*/src/main/java/|\\.java", "")
                                .replace('/', '.');
                        count += check(Class.forName(name), softly);
                    }
                }
            }
        }
        softly.assertAll();
        assertThat(count).isGreaterThan(50);
    }

    private static int check(Class<?> outer, SoftAssertions softly) throws IllegalAccessException {
        int count = 0;
        for (Class<?> type : outer.getNestMembers()) {
            for (var field : type.getDeclaredFields()) {
                if (field.getType() == Mapping.class) {
                    field.setAccessible(true);
                    try {
                        ((Mapping<?, ?>) field.get(null)).check();
                    } catch (IllegalStateException e) {
                        softly.fail(e.getMessage());
                    }
                    count++;
                }
            }
        }
        return count;
    }

    @Test
    void unitsAndMissingValuesSurviveBothDirections() {
        var write = Mapping.of(Session.class, SessionState.class)
                .omit("client", "session", "lockDelaySeconds", "holds", "waitsFor", "user");
        for (var since : List.of(Optional.of(Instant.ofEpochMilli(5)), Optional.<Instant>empty())) {
            var session = new Session("a", Duration.ofMinutes(1), since);
            SessionState message = write.apply(session);

            assertThat(message.getTtlSeconds()).isEqualTo(60);
            assertThat(message.getSinceMillis()).isEqualTo(since.isPresent() ? 5 : 0);
            assertThat(Mapping.of(SessionState.class, Session.class).apply(message))
                    .isEqualTo(session);
        }
    }

    @Test
    void eachKindOfMismatchIsNamed() {
        assertThatThrownBy(Mapping.of(SessionState.class, OtherName.class)::check)
                .hasMessageContaining("title");
        assertThatThrownBy(Mapping.of(SessionState.class, OtherType.class)::check)
                .hasMessageContaining("label");
        assertThatThrownBy(Mapping.of(SessionState.class, OtherUnit.class)::check)
                .hasMessageContaining("ttlSeconds");
        assertThatThrownBy(Mapping.of(Session.class, SessionState.class)::check).hasMessageContaining("no counterpart");
        assertThatThrownBy(Mapping.of(SessionState.class, Session.class).nullable("old")::check)
                .hasMessageContaining("old");
        assertThatThrownBy(Mapping.of(InstanceHealth.class, FewerConstants.class)::check)
                .hasMessageContaining("WARNING");
    }
}
