package io.althing.stacks.plan;

import io.althing.format.hcl.value.Value;
import io.althing.stacks.state.ObjectAddress;
import java.util.List;
import java.util.Set;

/// The planned change of one object. Sensitive parts of both values are marked.
///
/// @param before the current value; a null value if the object does not exist
/// @param after the planned value, which may have unknown parts; a null value if the object is
///     destroyed
/// @param forcing the paths of the attributes that force a replacement
/// @param reason a clause that explains the change, such as `because it is tainted`, or empty
public record ResourceChange(
        ObjectAddress address,
        PlannedAction action,
        Value before,
        Value after,
        Set<List<Value>> forcing,
        String reason) {
    public static ResourceChange of(
            ObjectAddress address, PlannedAction action, Value before, Value after, String reason) {
        return new ResourceChange(address, action, before, after, Set.of(), reason);
    }
}
