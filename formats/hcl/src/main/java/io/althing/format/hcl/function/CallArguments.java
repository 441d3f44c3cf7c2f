package io.althing.format.hcl.function;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The arguments of a function call, and the directory against which relative paths are resolved.
public record CallArguments(List<Value> all, Path directory) {
    private static final int MAX_FILE_BYTES = 64 << 20;

    /// Returns the argument at `index`, counted from 0.
    public Value get(int index) {
        return all.get(index);
    }

    /// Returns the argument at `index`, which must be a string.
    public String text(int index) {
        return get(index).asString();
    }

    /// Reads the UTF-8 file whose path is the argument at `index`. The file may have at most 64
    /// MiB.
    public String fileText(int index) {
        return utf8(fileBytes(index));
    }

    int integer(int index) {
        return get(index).asInt();
    }

    /// Returns a length or an offset. No value is as long as the largest `int`, so larger numbers
    /// have the same effect as that one.
    int extent(int index) {
        return Math.clamp(get(index).asLong(), -Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    BigDecimal number(int index) {
        return get(index).asNumber();
    }

    List<Value> elements(int index) {
        return get(index).elements();
    }

    List<Value> from(int index) {
        return all.subList(index, all.size());
    }

    Path path(int index) {
        return directory.resolve(expandHome(text(index)));
    }

    byte[] fileBytes(int index) {
        try (InputStream in = Files.newInputStream(path(index))) {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES) {
                throw new ValueException("files above 64 MiB are not supported");
            }
            return bytes;
        } catch (IOException e) {
            throw new ValueException("cannot read the file " + text(index) + "; it must exist before the plan is made");
        }
    }

    static String expandHome(String path) {
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        return path.equals("~") || path.startsWith("~/") ? home + path.substring(1) : path;
    }

    static String utf8(byte[] bytes) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new ValueException("the bytes are not valid UTF-8");
        }
    }

    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new ValueException(otherwise);
        }
    }
}
