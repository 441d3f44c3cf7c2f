package io.althing.cli.migrate.sql;

import static io.althing.cli.migrate.sql.SqlValue.Null.NULL;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A column of a table.
///
/// @param name in lower case
/// @param type the name of the data type in lower case
/// @param length the number in parentheses after the type; 0 if there is none
/// @param fallback the default value; null if the column has none
record SqlColumn(
        String name,
        String type,
        int length,
        Collation collation,
        boolean isNullable,
        boolean isGenerated,
        @Nullable SqlValue fallback) {

    private boolean isText() {
        return type.matches("n?(var)?char|(tiny|medium|long)?(text|blob)|json");
    }

    private boolean isInteger() {
        return type.matches("(tiny|small|medium|big)?int|integer|bool(ean)?|bit");
    }

    /// Returns the value of this column in a new row that does not name it.
    SqlValue omitted(boolean isStrict, String place) {
        return stored(fallback == null ? NULL : fallback, isStrict, place);
    }

    /// Converts a value to the type of this column. If MySQL would reject the value or cut it, the
    /// result is unknown.
    SqlValue stored(SqlValue value, boolean isStrict, String place) {
        try {
            if (value instanceof SqlValue.Null && !isNullable) {
                if (isStrict) {
                    throw new Unsupported("the column " + name + " needs a value: give one");
                }
                return isText() ? new SqlValue.Text("") : SqlValue.of(0);
            }
            if (value instanceof SqlValue.Null || value instanceof SqlValue.Unknown) {
                return value;
            }
            if (isText()) {
                return new SqlValue.Text(text(value));
            }
            if (!isInteger()) {
                throw Unsupported.feature("the type " + type + " of the column " + name);
            }
            return new SqlValue.Decimal(integer(value));
        } catch (Unsupported e) {
            return e.at(place);
        }
    }

    private BigDecimal integer(SqlValue value) {
        // A column of bits takes the bytes of a string, as mysqldump writes them.
        SqlValue number = type.equals("bit") && !(value instanceof SqlValue.Decimal)
                ? new SqlValue.Binary(value instanceof SqlValue.Binary(var bytes, var _) ? bytes : value.asText(), true)
                : value;
        BigDecimal integer = number.asNumber().setScale(0, RoundingMode.HALF_UP);
        if (integer.toBigInteger().bitLength() > (type.equals("bit") ? Math.max(1, length) : Long.SIZE - 1)) {
            throw new Unsupported("a value is too large for the column " + name + ": correct it");
        }
        return integer;
    }

    private String text(SqlValue value) {
        Encoding encoding = type.endsWith("blob") ? Encoding.DEFAULT : collation.encoding();
        String text = value instanceof SqlValue.Binary(var bytes, var _)
                ? encoding.decode(bytes)
                : encoding.require(value.asText());
        text = type.equals("char") ? text.replaceFirst("(?<! ) ++\\z", "") : text;
        boolean isTooLong = switch (type) {
            case "char", "varchar" -> text.codePointCount(0, text.length()) > Math.max(1, length);
            case "tinytext", "tinyblob" -> text.getBytes(StandardCharsets.UTF_8).length > 0xFF;
            case "text", "blob" -> text.getBytes(StandardCharsets.UTF_8).length > 0xFFFF;
            default -> false;
        };
        if (isTooLong) {
            throw new Unsupported("a text is too long for the column " + name + ": shorten it, or widen the column");
        }
        return text;
    }

    /// Returns a form of a stored value that is the same for all values that compare as equal.
    String key(SqlValue value) {
        return value instanceof SqlValue.EstimatedId(var id) ? Long.toString(id) : collation.key(value.asText());
    }
}
