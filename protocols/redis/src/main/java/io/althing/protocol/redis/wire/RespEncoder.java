package io.althing.protocol.redis.wire;

import io.althing.feature.redis.state.reply.DoubleText;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Encodes replies into a buffer, in either RESP2 or RESP3.
public record RespEncoder(ByteBuf out, boolean isResp3) {
    private static final int CRLF = '\r' << 8 | '\n';

    public void write(RedisReply reply) {
        switch (reply) {
            case RedisReply.Status(var text) -> line('+', oneLine(text));
            case RedisReply.Failure(var text) -> line('-', oneLine(text));
            case RedisReply.Int(long value) -> line(':', Long.toString(value));
            case RedisReply.Bulk(var value) -> bulk('$', "", value);
            case RedisReply.Null _ -> line(isResp3 ? '_' : '$', isResp3 ? "" : "-1");
            case RedisReply.NullArray _ -> line(isResp3 ? '_' : '*', isResp3 ? "" : "-1");
            case RedisReply.Array(var elements) -> aggregate('*', elements.size(), elements);
            case RedisReply.SetOf(var elements) -> aggregate('~', elements.size(), elements);
            case RedisReply.MapOf(var elements) -> aggregate('%', elements.size() / 2, elements);
            case RedisReply.Pairs pairs -> pairs(pairs.flat());
            case RedisReply.Bool(boolean value) ->
                line(isResp3 ? '#' : ':', isResp3 ? (value ? "t" : "f") : (value ? "1" : "0"));
            case RedisReply.Verbatim(var text) -> bulk(isResp3 ? '=' : '$', isResp3 ? "txt:" : "", text);
            case RedisReply.Real real when isResp3 -> line(',', DoubleText.of(real.value()));
            case RedisReply.Real real -> bulk('$', DoubleText.of(real.value()), Bytes.EMPTY);
        }
    }

    /// Writes a push message, which is data that the client has not requested, such as a published
    /// message.
    public void push(List<RedisReply> elements) {
        aggregate('>', elements.size(), elements);
    }

    private void pairs(List<RedisReply> flat) {
        line('*', Integer.toString(isResp3 ? flat.size() / 2 : flat.size()));
        for (int i = 0; i < flat.size(); i++) {
            if (isResp3 && i % 2 == 0) {
                line('*', "2");
            }
            write(flat.get(i));
        }
    }

    private void aggregate(char resp3Type, int resp3Count, List<RedisReply> elements) {
        line(isResp3 ? resp3Type : '*', Integer.toString(isResp3 ? resp3Count : elements.size()));
        elements.forEach(this::write);
    }

    private void bulk(char type, String prefix, Bytes value) {
        line(type, Integer.toString(prefix.length() + value.length()));
        out.writeCharSequence(prefix, StandardCharsets.ISO_8859_1);
        out.writeBytes(value.array()).writeShort(CRLF);
    }

    private void line(char type, String text) {
        out.writeByte(type).writeCharSequence(text, StandardCharsets.ISO_8859_1);
        out.writeShort(CRLF);
    }

    /// Replaces line breaks by spaces. Error texts quote input from clients, which must not be able
    /// to end the line early.
    private static String oneLine(String text) {
        return text.replace('\r', ' ').replace('\n', ' ');
    }
}
