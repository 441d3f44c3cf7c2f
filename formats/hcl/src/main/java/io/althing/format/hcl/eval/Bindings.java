package io.althing.format.hcl.eval;

import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.util.List;

/// Gives the values that references name.
@FunctionalInterface
public interface Bindings {
    /// Bindings without any name.
    Bindings NONE = names -> {
        throw new ValueException("\"" + names.getFirst() + "\" cannot be used here: only constants are allowed");
    };

    /// Returns how many names identify a value under `root`, with the root: 2 for `var.region`,
    /// 3 for `data.type.name`.
    default int depth(String root) {
        return 1;
    }

    /// Returns the value of the first [#depth] names of a reference.
    ///
    /// @throws ValueException if there is none
    Value value(List<String> names);
}
