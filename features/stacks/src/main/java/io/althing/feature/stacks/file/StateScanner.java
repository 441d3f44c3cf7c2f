package io.althing.feature.stacks.file;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.althing.format.json.JsonDialect;
import io.althing.platform.expansion.JsonText;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.io.InputStream;

/// A streaming JSON reader for Terraform states. It can skip values of any length, but loads a key
/// or value only if it is within a size limit.
final class StateScanner {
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

    /// The parser also loads the keys of objects that are skipped, which may be eight times as long.
    private static final JsonDialect DIALECT = JsonDialect.limited(8 * KEY_CHARS_MAX, VALUE_CHARS_MAX);

    private final JsonParser in;

    /// A callback that reads the value of one key of an object.
    interface Field {
        void read(String key) throws IOException;
    }

    /// A callback that reads one element of an array.
    interface Element {
        void read() throws IOException;
    }

    StateScanner(InputStream state) throws IOException {
        in = DIALECT.tokens(JsonText.ofLimited(state));
        if (in.nextToken() == null) {
            throw new IOException("the state is empty");
        }
    }

    /// Returns the first token of the next value.
    JsonToken peek() {
        return in.currentToken();
    }

    void skipValue() throws IOException {
        in.skipChildren();
    }

    /// Returns whether anything follows the outermost value, which must have been read.
    boolean hasMore() throws IOException {
        return in.nextToken() != null;
    }

    /// Calls `field` for each key of the next value if that value is an object. Skips any other
    /// value.
    void fields(Field field) throws IOException {
        if (peek() != JsonToken.START_OBJECT) {
            skipValue();
            return;
        }
        try {
            while (in.nextValue() != JsonToken.END_OBJECT) {
                if (in.currentName().length() > KEY_CHARS_MAX) {
                    throw tooLong();
                }
                field.read(in.currentName());
            }
        } catch (StreamConstraintsException e) {
            if (in.getParsingContext().getNestingDepth()
                    > in.streamReadConstraints().getMaxNestingDepth()) {
                throw e;
            }
            throw tooLong();
        }
    }

    /// Calls `element` for each element of the next value if that value is an array. Skips any
    /// other value.
    void elements(Element element) throws IOException {
        if (peek() != JsonToken.START_ARRAY) {
            skipValue();
            return;
        }
        while (in.nextToken() != JsonToken.END_ARRAY) {
            element.read();
        }
    }

    /// Returns a string, a number or a boolean as text; skips any other value and returns "null".
    String scalar() throws IOException {
        skipValue();
        return peek().isScalarValue() ? in.getText() : "null";
    }

    private static IllegalArgumentException tooLong() {
        return new IllegalArgumentException("the state has a value of more than 8 MiB or a key of more than"
                + " 16 KiB, which a member does not load: get its versions with"
                + " `althing ctl state pull NAME --version N`");
    }
}
