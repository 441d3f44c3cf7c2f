package io.althing.protocol.redis.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

class RespEncoderTest {
    private static String encode(RedisReply reply, boolean isResp3) {
        ByteBuf out = Unpooled.buffer();
        new RespEncoder(out, isResp3).write(reply);
        return out.toString(ISO_8859_1);
    }

    @Test
    void theTypesOfVersion3HaveSubstitutesInVersion2() {
        var map = new RedisReply.MapOf(List.of(
                new RedisReply.Bulk(Bytes.utf8("a")),
                new RedisReply.Bool(true),
                new RedisReply.Int(-7),
                new RedisReply.Null()));

        assertThat(encode(map, true)).isEqualTo("%2\r\n$1\r\na\r\n#t\r\n:-7\r\n_\r\n");
        assertThat(encode(map, false)).isEqualTo("*4\r\n$1\r\na\r\n:1\r\n:-7\r\n$-1\r\n");
    }

    @Test
    void anErrorThatQuotesAClientCannotInjectAReply() {
        assertThat(encode(new RedisReply.Failure("ERR 'a\r\n+OK'"), false)).isEqualTo("-ERR 'a  +OK'\r\n");
    }
}
