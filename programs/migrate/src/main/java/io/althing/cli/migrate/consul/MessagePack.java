package io.althing.cli.migrate.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonTrees;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;

/// Decodes the MessagePack values in a Consul snapshot into JSON.
///
/// On damaged input, its methods throw a [java.nio.BufferUnderflowException]
/// or an [IllegalArgumentException].
record MessagePack(ByteBuffer in) {
    private static final int DEPTH_MAX = 64;

    /// The offset between Go's binary time format, which counts seconds from the year 1, and Unix
    /// time.
    private static final long SECONDS_BEFORE_1970 = 62_135_596_800L;

    JsonNode next() {
        return value("", 0);
    }

    /// Decodes the next value.
    ///
    /// @param field the name of the value's field. Consul encodes bytes, times and strings in the
    ///     same way, so only the name tells them apart.
    private JsonNode value(String field, int depth) {
        int first = Byte.toUnsignedInt(in.get());
        if (depth > DEPTH_MAX) {
            throw new IllegalArgumentException("values are nested too deep");
        } else if (first < 0x80 || first >= 0xE0) {
            return JsonTrees.of((byte) first);
        } else if (first < 0x90) {
            return map(first & 0xF, depth);
        } else if (first < 0xA0) {
            return list(first & 0xF, depth);
        } else if (first < 0xC0) {
            return string(field, first & 0x1F);
        }
        return switch (first) {
            case 0xC0 -> NullNode.instance;
            case 0xC2, 0xC3 -> JsonTrees.of(first == 0xC3);
            case 0xC4, 0xC5, 0xC6 -> string(field, unsigned(1 << (first - 0xC4)));
            case 0xCA -> JsonTrees.of(in.getFloat());
            case 0xCB -> JsonTrees.of(in.getDouble());
            case 0xCC, 0xCD, 0xCE, 0xCF -> JsonTrees.of(new BigInteger(1, bytes(1 << (first - 0xCC))));
            case 0xD0, 0xD1, 0xD2, 0xD3 -> JsonTrees.of(new BigInteger(bytes(1 << (first - 0xD0))));
            case 0xD9, 0xDA, 0xDB -> string(field, unsigned(1 << (first - 0xD9)));
            case 0xDC, 0xDD -> list(unsigned(2 << (first - 0xDC)), depth);
            case 0xDE, 0xDF -> map(unsigned(2 << (first - 0xDE)), depth);
            default -> throw new IllegalArgumentException("a value has the unknown type " + first);
        };
    }

    private long unsigned(int count) {
        return new BigInteger(1, bytes(count)).longValue();
    }

    private byte[] bytes(long count) {
        if (count > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[(int) count];
        in.get(bytes);
        return bytes;
    }

    private JsonNode string(String field, long length) {
        byte[] bytes = bytes(length);
        return JsonTrees.of(
                switch (field) {
                    case "Value" -> Base64.getEncoder().encodeToString(bytes);
                    case "ExpirationTime" -> {
                        // Skip the version byte of Go's binary time format.
                        ByteBuffer time = ByteBuffer.wrap(bytes).position(1);
                        yield Instant.ofEpochSecond(time.getLong() - SECONDS_BEFORE_1970, time.getInt())
                                .toString();
                    }
                    default -> new String(bytes, StandardCharsets.UTF_8);
                });
    }

    private ArrayNode list(long size, int depth) {
        var list = JsonTrees.array();
        for (long i = 0; i < size; i++) {
            list.add(value("", depth + 1));
        }
        return list;
    }

    private ObjectNode map(long size, int depth) {
        var map = JsonTrees.object();
        for (long i = 0; i < size; i++) {
            String name = JsonTrees.asText(value("", depth + 1));
            map.set(name, value(depth == 0 ? name : "", depth + 1));
        }
        return map;
    }
}
