package io.althing.cli.migrate.sql;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/// The value of an expression or of a column.
sealed interface SqlValue {
    enum Null implements SqlValue {
        NULL
    }

    record Text(String text) implements SqlValue {}

    /// A string of bytes.
    ///
    /// @param bytes one character for each byte
    /// @param isNumeric whether it is a literal such as `0x01`, which can also stand for a number
    record Binary(String bytes, boolean isNumeric) implements SqlValue {
        byte[] array() {
            return bytes.getBytes(StandardCharsets.ISO_8859_1);
        }
    }

    record Decimal(BigDecimal number) implements SqlValue {}

    /// A value that the model cannot compute, such as `NOW()`. It is an error only to use it.
    ///
    /// @param place the file and the line that have set it
    record Unknown(String place, String reason) implements SqlValue {}

    /// A generated id after a statement with which InnoDB may have skipped ids. Its order among the
    /// other ids is right, but the real number can be higher.
    record EstimatedId(long id) implements SqlValue {}

    static SqlValue of(long number) {
        return new Decimal(BigDecimal.valueOf(number));
    }

    static SqlValue of(boolean truth) {
        return of(truth ? 1 : 0);
    }

    /// Returns the value as a text. NULL is the empty text.
    default String asText() {
        return switch (this) {
            case Null _ -> "";
            case Text(var text) -> text;
            case Decimal(var number) -> number.toPlainString();
            case Binary binary -> {
                try {
                    yield StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(binary.array()))
                            .toString();
                } catch (CharacterCodingException _) {
                    throw new Unsupported("bytes that are not UTF-8 are used as a text: correct them");
                }
            }
            case Unknown _, EstimatedId _ -> throw unusable();
        };
    }

    /// Returns the value as a number. NULL is 0.
    default BigDecimal asNumber() {
        return switch (this) {
            case Null _ -> BigDecimal.ZERO;
            case Decimal(var number) -> number;
            case Binary binary when binary.isNumeric() -> new BigDecimal(new BigInteger(1, binary.array()));
            case Text _, Binary _ -> {
                if (!asText().matches(" *[-+]?\\d{1,30}(\\.\\d{1,30})? *")) {
                    throw new Unsupported("a text that is no number is used as a number: correct it");
                }
                yield new BigDecimal(asText().strip());
            }
            case Unknown _, EstimatedId _ -> throw unusable();
        };
    }

    private Unsupported unusable() {
        return this instanceof Unknown(var place, var reason)
                ? new Unsupported(place, reason)
                : new Unsupported(SqlTable.UNCERTAIN_IDS);
    }
}
