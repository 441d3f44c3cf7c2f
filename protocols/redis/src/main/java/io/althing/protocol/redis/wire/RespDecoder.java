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
    /// Is emitted in the place of a command that is too large. The bytes of that command are
    /// skipped, so that the client gets an error and keeps its connection.
    public static final RedisWords TOO_LARGE = new RedisWords(List.of(Bytes.utf8("(too large)")));

    /// Redis treats a longer word as invalid input. So do we, and also a command of so many words.
    private static final int LENGTH_MAX = 512 << 20;

    @Limit(of = "inline command", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES, beyond = "the connection is closed")
    private static final int LINE_BYTES_MAX = 64 << 10;

    private static final int HEADER_BYTES_MAX = 24;

    /// The size of an empty word on the wire: `$0` and two CRLFs.
    private static final int WORD_BYTES_MIN = 6;

    /// Signals input that is not a valid command, and carries the error reply.
    public record Malformed(RedisReply reply) {}

    private final int requestBytesMax;
    private boolean isBroken;

    /// How many bytes of the next command have already been checked, counted from the reader index.
    private int checkedBytes;

    private long missingWords;

    /// Whether the rest of the current command is discarded.
    private boolean isSkipping;

    /// The bytes that remain of the word which is being skipped.
    private long skippedBytes;

    /// @param requestBytesMax the maximum size of a command
    public RespDecoder(int requestBytesMax) {
        this.requestBytesMax = requestBytesMax;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        try {
            if (isSkipping && !isBroken) {
                skip(in);
            } else if (!isBroken) {
                List<Bytes> words = in.getByte(in.readerIndex()) == '*' ? readArray(in) : readLine(in);
                if (!words.isEmpty()) {
                    out.add(new RedisWords(words));
                } else if (isSkipping) {
                    out.add(TOO_LARGE);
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

    /// Returns about how many bytes a command has on the wire.
    public static long sizeOf(RedisWords words) {
        long bytes = 0;
        for (Bytes word : words.words()) {
            bytes += WORD_BYTES_MIN + word.length();
        }
        return bytes;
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
            if (!isCount) {
                requireWord(in, at);
            }
            int next = afterHeader(in, at);
            if (next < 0) {
                return List.of();
            }
            long number = numberOf(in, at, next);
            missingWords = isCount ? number : missingWords;
            if ((isCount ? number * WORD_BYTES_MIN : number + next - start) > requestBytesMax) {
                in.readerIndex(next);
                beginSkipping(isCount ? -1 : number);
                return List.of();
            }
            if (!isCount) {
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

    private static void requireWord(ByteBuf in, int at) {
        if (at < in.writerIndex() && in.getByte(at) != '$') {
            throw malformed("expected '$', got '" + (char) in.getUnsignedByte(at) + "'");
        }
    }

    /// @param length the length of the word whose header has just been read, or -1 for none
    private void beginSkipping(long length) {
        isSkipping = true;
        checkedBytes = 0;
        if (length >= 0) {
            skippedBytes = length + 2;
            missingWords--;
        }
    }

    /// Discards one header, or the bytes of a word that have arrived.
    private void skip(ByteBuf in) {
        if (skippedBytes > 0) {
            int count = (int) Math.min(skippedBytes, in.readableBytes());
            in.skipBytes(count);
            skippedBytes -= count;
            isSkipping = skippedBytes > 0 || missingWords > 0;
            return;
        }
        requireWord(in, in.readerIndex());
        int next = afterHeader(in, in.readerIndex());
        if (next >= 0) {
            beginSkipping(numberOf(in, in.readerIndex(), next));
            in.readerIndex(next);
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
        if (!isValid || (isNegative ? number > 0 && in.getByte(at) == '$' : number > LENGTH_MAX)) {
            throw malformed(invalidLength(in.getByte(at)));
        }
        return isNegative ? -number : number;
    }
}
