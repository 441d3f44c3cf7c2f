package io.althing.feature.redis.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.redis.state.command.RedisCommands;
import io.althing.feature.redis.state.command.RedisExecution;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The errors of the usual mistakes name the next step.
class RedisErrorsTest {
    private static RedisWords words(String... words) {
        return new RedisWords(Stream.of(words).map(Bytes::utf8).toList());
    }

    @Test
    void onlyACommandOfStreamsGetsMoreThanTheErrorOfRedis() {
        assertThatThrownBy(() -> RedisCommands.of(words("XADD", "s"), FeatureLevel.THIRD))
                .hasMessageStartingWith("ERR unknown command 'XADD', with args beginning with: 's' ")
                .hasMessageContaining("no streams");
        assertThatThrownBy(() -> RedisCommands.of(words("EAT", "s"), FeatureLevel.THIRD))
                .hasMessage("ERR unknown command 'EAT', with args beginning with: 's' ");
    }

    @Test
    void helpDoesNotReferToItself() {
        assertThat(words("CONFIG", "X").unknownSubcommand("GET")).hasMessageEndingWith("Try CONFIG HELP.");
        assertThat(words("CONFIG", "HELP").unknownSubcommand("GET")).hasMessageEndingWith("Althing serves GET.");
    }

    @Test
    void aRefusalNamesTheKeyThatTheClientHasSent() {
        RedisWords set = words("SET", "test1", "v");
        assertThatThrownBy(() -> RedisExecution.requireKeys(
                        new RedisRights(List.of()), RedisCommands.of(set, FeatureLevel.THIRD), set))
                .hasMessageEndingWith("READWRITE on redis/keys/test1");
    }
}
