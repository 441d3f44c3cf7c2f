package io.althing.protocol.consul.acl;

import io.althing.feature.consul.state.acl.AclRule;
import io.althing.feature.consul.state.acl.AclRule.Disposition;
import io.althing.format.hcl.legacy.LegacyHcl;
import io.althing.format.hcl.legacy.LegacyHcl.Item;
import io.althing.format.hcl.legacy.LegacyHcl.Member;
import io.althing.format.hcl.legacy.LegacyHcl.Members;
import io.althing.format.hcl.legacy.LegacyHcl.Scalar;
import io.althing.format.hcl.legacy.LegacyHcl.Sequence;
import io.althing.protocol.consul.http.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Parses the rules of a policy, which are in HCL or JSON. Unlike Consul, it rejects unknown
/// keywords, because a misspelt deny rule would otherwise have no effect.
final class RuleParser {
    private static final String PREFIX = "_prefix";

    /// Rules for features that the cluster does not have. They are accepted and ignored, because
    /// existing policies contain them.
    private static final Set<String> WITHOUT_EFFECT = Set.of("keyring", "mesh", "peering");

    private RuleParser() {}

    /// Parses the text of a policy into its rules.
    ///
    /// @throws ApiException if the text is not valid
    static List<AclRule> parse(String text) {
        try {
            List<AclRule> rules = new ArrayList<>();
            LegacyHcl.parse(text).members().forEach(member -> add(member, rules));
            return rules;
        } catch (IllegalArgumentException e) {
            throw ApiException.badRequest("Failed to parse ACL rules: " + e.getMessage());
        }
    }

    private static void add(Member member, List<AclRule> rules) {
        String word = member.name();
        boolean isPrefix = word.endsWith(PREFIX);
        String kind = word.substring(0, word.length() - (isPrefix ? PREFIX.length() : 0)) + "/";
        if (word.equals("acl") || word.equals("operator")) {
            rules.add(new AclRule(
                    word.equals("acl") ? AclRule.ACL : AclRule.OPERATOR, false, disposition(member, false)));
        } else if (WITHOUT_EFFECT.contains(word)) {
            disposition(member, false);
        } else if (AclRule.KINDS.contains(kind)) {
            for (Member named : membersOf(member.item(), word)) {
                rules.add(new AclRule(kind + named.name(), isPrefix, policy(word, named)));
            }
        } else {
            throw new IllegalArgumentException(
                    "there are no rules for " + word + "; the known kinds are acl, operator, "
                            + String.join(", ", AclRule.KINDS).replace("/", ""));
        }
    }

    private static Disposition policy(String word, Member named) {
        String place = word + " \"" + named.name() + "\"";
        List<Member> fields = membersOf(named.item(), place).stream()
                .filter(field -> !(word.startsWith("service") && field.name().equals("intentions")))
                .toList();
        if (fields.size() != 1 || !fields.getFirst().name().equalsIgnoreCase("policy")) {
            throw new IllegalArgumentException(place + " must have one field, policy");
        }
        return disposition(fields.getFirst(), word.startsWith("key"));
    }

    /// Returns the fields of a block. In JSON, a block can also be written as a list of objects.
    private static List<Member> membersOf(Item item, String place) {
        return switch (item) {
            case Members(var members) -> members;
            case Sequence(var items) ->
                items.stream().flatMap(each -> membersOf(each, place).stream()).toList();
            case Scalar _ -> throw new IllegalArgumentException(place + " must be a block");
        };
    }

    private static Disposition disposition(Member field, boolean isOfKeys) {
        String word = field.item() instanceof Scalar(var value) ? value.toString() : "";
        return switch (isOfKeys && word.equals("list") ? "read" : word) {
            case "read" -> Disposition.READ;
            case "write" -> Disposition.WRITE;
            case "deny" -> Disposition.DENY;
            default ->
                throw new IllegalArgumentException(field.name() + " must be read, write or deny, not \"" + word + "\"");
        };
    }
}
