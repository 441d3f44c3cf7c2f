package io.althing.feature.kubernetes;

import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.builtin.BuiltinResources;
import io.althing.feature.kubernetes.service.storage.ObjectRules;
import io.althing.node.Member;
import java.util.List;

/// Lists the kinds, the checks of writes and the first objects of a member, in the simulator too.
public final class StandardRules {
    private StandardRules() {}

    public static ObjectRules of(Member member, LocalObjects local) {
        return new ObjectRules(BuiltinResources.all(), _ -> List.of(), List.of(), List::of);
    }
}
