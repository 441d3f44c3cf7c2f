package io.althing.stacks.plan;

import io.althing.format.hcl.value.Value;
import io.althing.stacks.state.ObjectAddress;
import java.util.List;
import java.util.Set;

/// The change of one object. Sensitive parts of both values are marked.
///
/// @param before a null value for an object that does not exist
/// @param after a null value for an object that is destroyed; may have unknown parts
/// @param forcing the paths of the attributes that force a replacement
/// @param reason a clause such as `because it is tainted`, or empty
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
