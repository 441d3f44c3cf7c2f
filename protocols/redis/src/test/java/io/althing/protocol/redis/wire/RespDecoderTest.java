package io.althing.protocol.redis.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RespDecoderTest {
    /// Returns what the decoder passes on for input that arrives in these pieces.
    private static List<Object> decode(String... pieces) {
        var channel = new EmbeddedChannel(new RespDecoder(40));
        for (String piece : pieces) {
            channel.writeInbound(Unpooled.copiedBuffer(piece, ISO_8859_1));
        }
        List<Object> decoded = List.copyOf(channel.inboundMessages());
        channel.finishAndReleaseAll();
        return decoded;
    }

    private static RedisWords words(String... words) {
        return new RedisWords(Stream.of(words).map(Bytes::utf8).toList());
    }

    private static RespDecoder.Malformed malformed(String problem) {
        return new RespDecoder.Malformed(new RedisReply.Failure("ERR Protocol error: " + problem));
    }

    @Test
    void commandsAreTheSameWhereverTheInputIsSplit() {
        String input = "*3\r\n$3\r\nSET\r\n$0\r\n\r\n$4\r\na\r\nb\r\nPING\r\n";
        for (int at = 1; at < input.length(); at++) {
            assertThat(decode(input.substring(0, at), input.substring(at)))
                    .as("split at %d", at)
                    .containsExactly(words("SET", "", "a\r\nb"), words("PING"));
        }
    }

    @Test
    void inlineCommandsHaveQuotesAndEscapes() {
        assertThat(decode("SET  \"a b\\x41\\n\" 'it\\'s'\n")).containsExactly(words("SET", "a bA\n", "it's"));
        assertThat(decode("GET \"a\n")).containsExactly(malformed("unbalanced quotes in request"));
    }

    @Test
    void nothingIsReadAfterMalformedInput() {
        assertThat(decode("PING\r\n*1\r\n+OK\r\n", "PING\r\n"))
                .containsExactly(words("PING"), malformed("expected '$', got '+'"));
    }

    @Test
    void aCommandThatIsTooLargeIsRefusedBeforeItsBytesArrive() {
        assertThat(decode("*1\r\n$40\r\n")).containsExactly(RespDecoder.TOO_LARGE);
        assertThat(decode("*1\r\n$536870913\r\n")).containsExactly(malformed("invalid bulk length"));
    }

    @Test
    void theCommandAfterOneThatIsTooLargeIsReadWhereverTheInputIsSplit() {
        String word = "$1\r\na\r\n";
        for (String large : List.of(
                "*3\r\n" + word + "$60\r\n" + "PING\r\n".repeat(10) + "\r\n" + word, "*9\r\n" + word.repeat(9))) {
            String input = large + "*1\r\n" + word;
            for (int at = 1; at < input.length(); at++) {
                assertThat(decode(input.substring(0, at), input.substring(at)))
                        .as("split at %d", at)
                        .containsExactly(RespDecoder.TOO_LARGE, words("a"));
            }
        }
    }
}
