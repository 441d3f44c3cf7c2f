package io.althing.format.hcl.value;

/// Implements HCL's operator `==`, also for values that are not wholly known.
public final class Equality {
    private static final Value UNDECIDED = Value.unknown(Type.BOOL, Refinement.NOT_NULL);

    private Equality() {}

    /// Returns whether two values are equal, or an unknown bool if that depends on their unknown
    /// parts. The values must not have sensitive marks.
    public static Value of(Value left, Value right) {
        if (left.isKnown() && right.isKnown() && (left.isNull() || right.isNull())) {
            return Value.of(left.isNull() && right.isNull());
        }
        if (left.isWhollyKnown() && right.isWhollyKnown()) {
            return Value.of(left.equals(right));
        }
        return differs(left, right) || differs(right, left) ? Value.FALSE : UNDECIDED;
    }

    /// Returns whether `other` cannot become equal to `known`.
    private static boolean differs(Value known, Value other) {
        if (!known.isKnown()) {
            return false;
        }
        Refinement range = Refinement.of(other);
        if (known.isNull()) {
            return range.isNotNull();
        }
        Type type = known.type();
        if (!type.equals(other.type())) {
            // The sizes of tuples and objects are certain even if the types of their parts are not.
            boolean isSized = other.isPresent() && (type instanceof Type.TupleOf || type instanceof Type.ObjectOf);
            return (!type.containsDynamic() && !other.type().containsDynamic())
                    || (isSized
                            && type.getClass().equals(other.type().getClass())
                            && known.parts().size() != other.parts().size());
        }
        return type.equals(Type.STRING)
                ? !known.asString().startsWith(range.prefix())
                : range.isBelow(Refinement.of(known)) || Refinement.of(known).isBelow(range);
    }
}
