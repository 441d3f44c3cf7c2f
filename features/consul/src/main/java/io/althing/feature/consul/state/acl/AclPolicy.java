package io.althing.feature.consul.state.acl;

import io.althing.feature.consul.state.acl.AclRule.Disposition;
import io.althing.platform.encoding.Validated;
import io.althing.platform.encoding.ValueCodec;
import io.althing.store.data.Limit;
import io.althing.store.module.AsciiCase;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// A Consul ACL policy: a named set of rules.
///
/// @param text the rules as the client wrote them
/// @param rules the parsed rules; empty if `datacenters` excludes this data centre
public record AclPolicy(
        UUID id, String name, String description, String text, List<String> datacenters, List<AclRule> rules)
        implements Validated {
    @Limit(of = "rules of an ACL policy", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final int BYTES_MAX = 256 << 10;

    public static final AclPolicy MANAGEMENT = builtIn(1, "global-management", Disposition.WRITE, "unlimited access");

    /// The policies that always exist. They are not stored.
    public static final List<AclPolicy> BUILT_IN =
            List.of(MANAGEMENT, builtIn(2, "builtin/global-read-only", Disposition.READ, "unlimited read-only access"));

    private static AclPolicy builtIn(int number, String name, Disposition disposition, String grants) {
        String word = AsciiCase.lower(disposition.name());
        var text = new StringBuilder("acl = \"" + word + "\"\noperator = \"" + word + "\"\n");
        List<AclRule> rules = new ArrayList<>(List.of(
                new AclRule(AclRule.ACL, false, disposition), new AclRule(AclRule.OPERATOR, false, disposition)));
        for (String kind : AclRule.KINDS) {
            text.append(kind.replace("/", "_prefix \"\" {\n\tpolicy = \"" + word + "\"\n}\n"));
            rules.add(new AclRule(kind, true, disposition));
        }
        return new AclPolicy(
                new UUID(0, number),
                name,
                "Builtin Policy that grants " + grants,
                text.toString(),
                List.of(),
                List.copyOf(rules));
    }

    @Override
    public void validate() {
        if (text.length() > BYTES_MAX || ValueCodec.sizeOf(this) > 2 * BYTES_MAX) {
            throw new IllegalArgumentException("the rules of a policy have at most 256 KiB: split it");
        }
    }
}
