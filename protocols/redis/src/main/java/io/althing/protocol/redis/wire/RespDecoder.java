package io.althing.protocol.redis.wire;

import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Decodes commands, which are either arrays of bulk strings or inline lines of words. It emits a
/// [RedisWords] for each command. On invalid input it emits one [Malformed], and then discards all
/// further input.
///
/// An incomplete command stays in the input buffer, where the server counts its memory.
public final class RespDecoder extends ByteToMessageDecoder {
    /// The maximum size of a command. It has space for a string of the maximum size, and for its
    /// key.
    @Limit(
            of = "command, or all commands of a transaction",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "an error; a single command closes the connection")
    public static final int REQUEST_BYTES_MAX = (1 << 20) + (64 << 10);

    @Limit(of = "inline command", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES, beyond = "the connection is closed")
    private static final int LINE_BYTES_MAX = 64 << 10;

    private static final int HEADER_BYTES_MAX = 24;

    /// The size of an empty word on the wire: `$0` and two CRLFs.
    private static final int WORD_BYTES_MIN = 6;

    /// Signals input that is not a valid command, and carries the error reply.
    public record Malformed(RedisReply reply) {}

    private boolean isBroken;

    /// How many bytes of the next command have already been checked, counted from the reader index.
    private int checkedBytes;

    private long missingWords;

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        try {
            if (!isBroken) {
                List<Bytes> words = in.getByte(in.readerIndex()) == '*' ? readArray(in) : readLine(in);
                if (!words.isEmpty()) {
                    out.add(new RedisWords(words));
                }
            }
        } catch (CommandException e) {
            isBroken = true;
            out.add(new Malformed(e.reply()));
        }
        if (isBroken) {
            in.skipBytes(in.readableBytes());
        }
    }

    static CommandException malformed(String problem) {
        return new CommandException("ERR Protocol error: " + problem);
    }

    private List<Bytes> readLine(ByteBuf in) {
        int end = in.indexOf(in.readerIndex() + checkedBytes, in.writerIndex(), (byte) '\n');
        checkedBytes = end < 0 ? in.readableBytes() : end - in.readerIndex();
        if (checkedBytes > LINE_BYTES_MAX) {
            throw malformed("too big inline request");
        }
        if (end < 0) {
            return List.of();
        }
        String line = in.readCharSequence(checkedBytes + 1, StandardCharsets.ISO_8859_1)
                .toString();
        checkedBytes = 0;
        return InlineWords.split(line);
    }

    /// Reads a command in array form. Returns an empty list if the array is empty or has not
    /// arrived completely.
    private List<Bytes> readArray(ByteBuf in) {
        int start = in.readerIndex();
        while (checkedBytes == 0 || missingWords > 0) {
            int at = start + checkedBytes;
            boolean isCount = checkedBytes == 0;
            if (!isCount && at < in.writerIndex() && in.getByte(at) != '$') {
                throw malformed("expected '$', got '" + (char) in.getUnsignedByte(at) + "'");
            }
            int next = afterHeader(in, at);
            if (next < 0) {
                return List.of();
            }
            long number = numberOf(in, at, next);
            if (isCount) {
                requireSize(number, number * WORD_BYTES_MIN, in.getByte(at));
                missingWords = number;
            } else {
                requireSize(number, number + next - start, in.getByte(at));
                next += (int) number + 2;
                if (next > in.writerIndex()) {
                    return List.of();
                }
                if (in.getByte(next - 2) != '\r' || in.getByte(next - 1) != '\n') {
                    throw malformed("invalid CRLF in request");
                }
                missingWords--;
            }
            checkedBytes = next - start;
        }
        return takeArray(in);
    }

    private List<Bytes> takeArray(ByteBuf in) {
        int end = in.readerIndex() + checkedBytes;
        var words = new ArrayList<Bytes>();
        for (int at = afterHeader(in, in.readerIndex()); at < end; ) {
            int content = afterHeader(in, at);
            byte[] word = new byte[(int) numberOf(in, at, content)];
            in.getBytes(content, word);
            words.add(Bytes.wrap(word));
            at = content + word.length + 2;
        }
        in.readerIndex(end);
        checkedBytes = 0;
        return words;
    }

    private static void requireSize(long number, long bytes, byte type) {
        if (number < 0 && type == '$') {
            throw malformed(invalidLength(type));
        }
        if (bytes > REQUEST_BYTES_MAX) {
            throw malformed(invalidLength(type) + ": a command can have " + REQUEST_BYTES_MAX + " bytes");
        }
    }

    private static String invalidLength(byte type) {
        return type == '*' ? "invalid multibulk length" : "invalid bulk length";
    }

    /// Returns the position after a header line such as `$5`, or -1 if the line has not arrived
    /// completely.
    private static int afterHeader(ByteBuf in, int at) {
        int end = in.indexOf(at, Math.min(in.writerIndex(), at + HEADER_BYTES_MAX), (byte) '\n');
        if (end < 0 && in.writerIndex() - at >= HEADER_BYTES_MAX) {
            throw malformed(invalidLength(in.getByte(at)));
        }
        return end < 0 ? -1 : end + 1;
    }

    /// Parses the number in a header line. Its magnitude is capped at [Integer#MAX_VALUE], so it
    /// cannot overflow.
    private static long numberOf(ByteBuf in, int at, int next) {
        boolean isNegative = in.getByte(at + 1) == '-';
        int first = at + (isNegative ? 2 : 1);
        boolean isValid = first < next - 2 && in.getByte(next - 2) == '\r';
        long number = 0;
        for (int i = first; i < next - 2; i++) {
            int digit = in.getByte(i) - '0';
            isValid &= digit >= 0 && digit <= 9;
            number = Math.min(number * 10 + digit, Integer.MAX_VALUE);
        }
        if (!isValid) {
            throw malformed(invalidLength(in.getByte(at)));
        }
        return isNegative ? -number : number;
    }
}
