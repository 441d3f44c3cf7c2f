package io.althing.feature.consul.state.acl;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;

/// The policies, roles and identities that are linked to an ACL token or role. As in Consul, a link
/// to a deleted policy or role is kept but has no effect.
///
/// @param roles the linked roles; empty if these are the links of a role
public record AclLinks(List<UUID> policies, List<UUID> roles, List<AclIdentity> identities) implements Validated {
    public static final AclLinks NONE = new AclLinks(List.of(), List.of(), List.of());

    @Limit(of = "policies, roles and identities of an ACL token or role", per = Limit.Per.OWNER)
    private static final int LINKS_MAX = 256;

    private static final int NAME_BYTES = 16;

    @Override
    public void validate() {
        if (policies.size() + roles.size() + identities.size() > LINKS_MAX) {
            throw new IllegalArgumentException("at most " + LINKS_MAX + " policies, roles and identities are allowed");
        }
    }

    /// Returns the name of the cluster role that grants the combined permissions of these links.
    /// Tokens with the same links share this role. One cluster role per policy would not work,
    /// because one policy can deny what another policy allows.
    String roleName() {
        var text = new StringBuilder();
        policies.stream().sorted().forEach(id -> text.append('p').append(id));
        roles.stream().sorted().forEach(id -> text.append('r').append(id));
        identities.stream()
                .filter(AclIdentity::isInForce)
                .forEach(each -> text.append(each.isNode() ? 'n' : 's')
                        .append(each.name().length())
                        .append(':')
                        .append(each.name()));
        return "consul-rules@"
                + HexFormat.of().formatHex(AclToken.hash(text.toString()).array(), 0, NAME_BYTES);
    }
}
