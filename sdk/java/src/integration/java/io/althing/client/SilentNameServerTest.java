package io.althing.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.error.UnavailableException;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The lookup of a member's name must not keep a client from the other members.
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
class SilentNameServerTest {
    @ParameterizedTest(name = "short-lived: {0}")
    @ValueSource(booleans = {true, false})
    void aLookupThatNeverEndsCostsOnlyOneAttempt(boolean isShortLived) throws IOException {
        // The JVM reads its names from a pipe that stays open and empty.
        Process client = ChildProgram.java(Client.class, Boolean.toString(isShortLived))
                .jvmOptions("-Djdk.net.hosts.file=/dev/stdin")
                .startPiped();

        assertThat(ChildProgram.awaitExit(client)).isZero();
        assertThat(new String(client.getInputStream().readAllBytes(), UTF_8)).contains("m1:2379 (", "m2:2379 (");
    }

    static final class Client {
        private Client() {}

        public static void main(String[] arguments) {
            var options =
                    AlthingOptions.defaults().timeout(Duration.ofSeconds(5)).attemptTimeout(Duration.ofMillis(100));
            try {
                Althing.connect(
                                List.of("m1", "m2"),
                                Boolean.parseBoolean(arguments[0]) ? options.shortLived() : options)
                        .close();
            } catch (UnavailableException e) {
                System.out.println(e.getMessage());
            }
        }
    }
}
