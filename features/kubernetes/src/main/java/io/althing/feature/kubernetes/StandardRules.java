package io.althing.feature.kubernetes;

import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.builtin.BuiltinResources;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.feature.kubernetes.rbac.DefaultRoles;
import io.althing.feature.kubernetes.rbac.RbacAdmission;
import io.althing.feature.kubernetes.service.storage.ObjectRules;
import io.althing.node.Member;
import java.util.List;

/// Lists the kinds, the checks of writes and the first objects of a member, in the simulator too.
public final class StandardRules {
    private StandardRules() {}

    public static ObjectRules of(Member member, LocalObjects local) {
        var authorization = new Authorization(() -> member.store().auth(), local);
        return new ObjectRules(
                BuiltinResources.all(), _ -> List.of(), List.of(new RbacAdmission(authorization)), DefaultRoles::all);
    }
}
