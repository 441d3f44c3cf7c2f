package io.althing.bench.trial;

/// One measured value.
///
/// @param name a short name that includes the unit
/// @param value the value, or NaN if the system does not support the operation
public record Measurement(String name, double value, Better better) {
    public enum Better {
        HIGHER,
        LOWER,
        /// Neither direction is better. The value only helps to interpret others.
        NEITHER
    }

    public static Measurement higher(String name, double value) {
        return new Measurement(name, value, Better.HIGHER);
    }

    public static Measurement lower(String name, double value) {
        return new Measurement(name, value, Better.LOWER);
    }

    public static Measurement informational(String name, double value) {
        return new Measurement(name, value, Better.NEITHER);
    }
}
