package io.althing.format.hcl.eval;

import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.util.List;

/// Resolves references such as `var.region` to their values for an [Evaluator].
@FunctionalInterface
public interface Bindings {
    /// Bindings that reject every reference, for places where only constants are allowed.
    Bindings NONE = names -> {
        throw new ValueException("\"" + names.getFirst() + "\" cannot be used here: only constants are allowed");
    };

    /// Returns how many names, including `root`, are needed to identify a value. For example, the
    /// depth is 2 for `var.region`, and 3 for `data.type.name`.
    default int depth(String root) {
        return 1;
    }

    /// Returns the value that a reference refers to.
    ///
    /// @param names the first [#depth] names of the reference
    /// @throws ValueException if there is no such value
    Value value(List<String> names);
}
