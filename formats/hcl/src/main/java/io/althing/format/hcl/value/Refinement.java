package io.althing.format.hcl.value;

import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What is already known about an unknown value, which Terraform calls its refinements. They let a
/// plan decide an expression such as `x.id != null` before the value exists.
///
/// @param prefix the text with which a string starts
/// @param min the inclusive lower bound of a number or of a collection's length; null if there is
///     none
/// @param max the inclusive upper bound; null if there is none
public record Refinement(
        boolean isNotNull,
        String prefix,
        @Nullable BigDecimal min,
        @Nullable BigDecimal max) {
    public static final Refinement NONE = new Refinement(false, "", null, null);
    public static final Refinement NOT_NULL = new Refinement(true, "", null, null);

    /// The characters that Unicode normalization never combines with the following character.
    private static final String DELIMITERS = "-_:;/\\,.(){}[]|?!~ \t@#$%^&*+\"'";

    private static final Pattern CHARACTER = Pattern.compile("\\X");

    /// Describes a string that consists of `start` and more text. The last character of `start` is
    /// left out unless it is a delimiter, because a following accent could change that character.
    public static Refinement startingWith(String start) {
        int last = CHARACTER
                .matcher(start)
                .results()
                .mapToInt(match -> match.start())
                .max()
                .orElse(0);
        boolean isStable = last == start.length() - 1 && DELIMITERS.contains(start.substring(last));
        return new Refinement(true, isStable ? start : start.substring(0, last), null, null);
    }

    /// Returns what is known about any value, whether the value is known or not.
    public static Refinement of(Value value) {
        if (!value.isPresent()) {
            return value.refinement();
        }
        if (value.type().equals(Type.NUMBER)) {
            return new Refinement(true, "", value.asNumber(), value.asNumber());
        }
        if (value.type() instanceof Type.CollectionOf) {
            int size = value.parts().size();
            // The unknown elements of a set may turn out to be equal.
            int least = value.type() instanceof Type.SetOf && !value.isWhollyKnown() ? 1 : size;
            return new Refinement(true, "", BigDecimal.valueOf(least), BigDecimal.valueOf(size));
        }
        return NOT_NULL;
    }

    public Refinement notNull() {
        return new Refinement(true, prefix, min, max);
    }

    /// Describes a value that has either this refinement or the other one. Both must describe
    /// values of the same type.
    public Refinement or(Refinement other) {
        return new Refinement(
                isNotNull && other.isNotNull,
                "",
                min == null || other.min == null ? null : min.min(other.min),
                max == null || other.max == null ? null : max.max(other.max));
    }

    /// Returns whether this upper bound is less than the other lower bound.
    public boolean isBelow(Refinement other) {
        return max != null && other.min != null && max.compareTo(other.min) < 0;
    }
}
