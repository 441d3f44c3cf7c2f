package io.althing.node.environment;

import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.MembershipState;
import java.util.HashMap;
import java.util.Map;

/// Looks up the name under which log lines and messages refer to a member. Immutable.
///
/// A member publishes its name in the replicated log after its first start. Until that entry is
/// applied here, the member is called by its hexadecimal id.
public record MemberNames(Map<MemberId, String> byId) {
    public static final MemberNames NONE = new MemberNames(Map.of());

    public MemberNames {
        byId = Map.copyOf(byId);
    }

    /// Collects the published names, and this member's own name, which is known from the start.
    public static MemberNames of(MembershipState membership, MemberId self, String ownName) {
        Map<MemberId, String> byId = new HashMap<>();
        membership.members().forEach((id, member) -> byId.put(new MemberId(id), member.name()));
        byId.put(self, ownName);
        return new MemberNames(byId);
    }

    /// Returns the member's name, or its hexadecimal id if the name is not known.
    public String nameOf(MemberId id) {
        String name = byId.getOrDefault(id, "");
        return name.isEmpty() ? id.toString() : name;
    }
}
