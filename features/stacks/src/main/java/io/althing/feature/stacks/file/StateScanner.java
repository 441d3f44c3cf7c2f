package io.althing.feature.stacks.file;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.althing.platform.expansion.JsonText;
import io.althing.store.data.Limit;
import java.io.FilterReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;

/// A streaming JSON reader for Terraform states. It can skip values of any length, but loads a key
/// or value only if it is within a size limit.
final class StateScanner extends JsonReader {
    @Limit(
            of = "one value in a state that is compared or restored",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.CHARACTERS,
            beyond = "refused; `ctl state pull --version` works")
    private static final int VALUE_CHARS_MAX = 8 << 20;

    /// Keys have a lower limit than values, because the keys of all enclosing objects are in memory
    /// at once, and there can be 255 of them.
    @Limit(
            of = "one key in a state that is compared or restored",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.CHARACTERS)
    private static final int KEY_CHARS_MAX = 16 << 10;

    private final CountedReader source;

    /// A callback that reads the value of one key of an object.
    interface Field {
        void read(String key) throws IOException;
    }

    /// A callback that reads one element of an array.
    interface Element {
        void read() throws IOException;
    }

    StateScanner(InputStream state) {
        this(new CountedReader(JsonText.ofLimited(state)));
    }

    private StateScanner(CountedReader source) {
        super(source);
        this.source = source;
        setStrictness(Strictness.STRICT);
    }

    /// Calls `field` for each key of the next value if that value is an object. Skips any other
    /// value.
    void fields(Field field) throws IOException {
        if (peek() != JsonToken.BEGIN_OBJECT) {
            skipValue();
            return;
        }
        beginObject();
        while (hasNext()) {
            field.read(nextName());
        }
        endObject();
    }

    /// Calls `element` for each element of the next value if that value is an array. Skips any
    /// other value.
    void elements(Element element) throws IOException {
        if (peek() != JsonToken.BEGIN_ARRAY) {
            skipValue();
            return;
        }
        beginArray();
        while (hasNext()) {
            element.read();
        }
        endArray();
    }

    /// Returns a string, a number or a boolean as text; skips any other value and returns "null".
    String scalar() throws IOException {
        return switch (peek()) {
            case STRING, NUMBER -> nextString();
            case BOOLEAN -> String.valueOf(nextBoolean());
            default -> {
                skipValue();
                yield "null";
            }
        };
    }

    @Override
    public String nextName() throws IOException {
        source.remaining = KEY_CHARS_MAX;
        String name = super.nextName();
        source.remaining = Long.MAX_VALUE;
        return name;
    }

    @Override
    public String nextString() throws IOException {
        source.remaining = VALUE_CHARS_MAX;
        String text = super.nextString();
        source.remaining = Long.MAX_VALUE;
        return text;
    }

    private static final class CountedReader extends FilterReader {
        long remaining = Long.MAX_VALUE;

        CountedReader(Reader source) {
            super(source);
        }

        @Override
        public int read(char[] target, int offset, int length) throws IOException {
            if (remaining < 0) {
                throw new IllegalArgumentException("the state has a value of more than 8 MiB or a key of more than"
                        + " 16 KiB, which a member does not load: get its versions with"
                        + " `althing ctl state pull NAME --version N`");
            }
            int count = super.read(target, offset, length);
            remaining -= Math.max(0, count);
            return count;
        }
    }
}
