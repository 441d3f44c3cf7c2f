package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.JsonServer.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.engine.Waits;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Makes a prefix of Consul's keys read-only by changing the rules of its ACL policies. A plan is
/// a JSON array of the policies to change, each with its old `Rules` and its `ReadOnlyRules`.
record KeyPolicies(ConsulHttp servers) {
    private static final String MANAGEMENT = "00000000-0000-0000-0000-000000000001";
    private static final Pattern RULE =
            Pattern.compile("\\bkey(_prefix)?\\s+\"([^\"\\\\]*)\"\\s*\\{\\s*policy\\s*=\\s*\"(\\w+)\"\\s*}");
    private static final Pattern ANY_RULE = Pattern.compile("(?m)(^|[\\s{},\"])key(_prefix)?\"?\\s*[\"{:=]");

    /// Returns an empty plan if Consul allows what no rule denies, or if it is not certain what a
    /// policy allows.
    ByteString plan(String prefix) throws IOException {
        JsonNode config = JsonServer.field(servers.get("agent/self"), "DebugConfig");
        String byDefault = JsonServer.text(config, "ACLDefaultPolicy")
                + JsonServer.text(JsonServer.field(config, "ACLResolverSettings"), "ACLDefaultPolicy");
        var plan = JsonTrees.array();
        for (ObjectNode listed : byDefault.equals("deny") ? servers.list("acl/policies") : List.<ObjectNode>of()) {
            if (!text(listed, "ID").equals(MANAGEMENT)
                    && servers.get("acl/policy/" + text(listed, "ID")) instanceof ObjectNode whole) {
                String closed = readOnly(text(whole, "Rules"), prefix);
                if (closed == null) {
                    return ByteString.EMPTY;
                }
                if (!closed.equals(text(whole, "Rules"))) {
                    ObjectNode change = ConsulData.pick(whole, "ID", "Rules");
                    change.put("ReadOnlyRules", closed);
                    plan.add(change);
                }
            }
        }
        return plan.isEmpty() ? ByteString.EMPTY : ByteString.copyFromUtf8(JsonTrees.write(plan));
    }

    /// Returns rules that allow the same, except writing the keys with the prefix. Returns null for
    /// rules in another form than plain HCL. It also returns null if they deny a shorter prefix,
    /// because the rule that is added to another policy would then lift that denial.
    static @Nullable String readOnly(String rules, String prefix) {
        if (ANY_RULE.matcher(RULE.matcher(rules).replaceAll("")).find()) {
            return null;
        }
        var covering = RULE.matcher(rules)
                .results()
                .filter(rule -> rule.group(1) != null && prefix.startsWith(rule.group(2)))
                .max(Comparator.comparingInt(rule -> rule.group(2).length()))
                .filter(rule -> !rule.group(2).equals(prefix));
        String policy = covering.map(rule -> rule.group(3)).orElse("");
        if (policy.equals("deny") && !covering.orElseThrow().group(2).isEmpty()
                || prefix.matches("(?s).*[\"\\\\\n].*")) {
            return null;
        }
        // `list` is `read` with the right to list keys, which `write` includes. Only prefixes can have it.
        String closed = RULE.matcher(rules)
                .replaceAll(rule -> Matcher.quoteReplacement(
                        rule.group(2).startsWith(prefix) && rule.group(3).equals("write")
                                ? rule(rule.group(1) != null, rule.group(2))
                                : rule.group()));
        return policy.equals("write") ? closed + "\n" + rule(true, prefix) + "\n" : closed;
    }

    private static String rule(boolean isPrefix, String name) {
        return (isPrefix ? "key_prefix" : "key") + " \"" + name + "\" { policy = \"" + (isPrefix ? "list" : "read")
                + "\" }";
    }

    /// Returns the names of the plan's policies that still exist, and do not have their old rules.
    List<String> edited(ByteString plan) throws IOException {
        Set<String> existing = existingIds();
        List<String> names = new ArrayList<>();
        for (ObjectNode change : changes(plan)) {
            if (existing.contains(text(change, "ID"))
                    && servers.get("acl/policy/" + text(change, "ID") + "?consistent") instanceof ObjectNode policy
                    && !text(policy, "Rules").equals(text(change, "Rules"))) {
                names.add(text(policy, "Name"));
            }
        }
        return names;
    }

    private Set<String> existingIds() throws IOException {
        return servers.list("acl/policies?consistent").stream()
                .map(each -> text(each, "ID"))
                .collect(Collectors.toSet());
    }

    /// Returns null if the policy has been deleted, and `mayBeDeleted` is set. Old versions report
    /// that like a missing permission, so the list of policies decides. It is read only after a
    /// failure, because clients wait while a rollback opens the source.
    private @Nullable ObjectNode policy(String id, boolean mayBeDeleted) throws IOException {
        try {
            if (servers.get("acl/policy/" + id + "?consistent") instanceof ObjectNode policy) {
                return policy;
            }
            throw new IOException("the ACL policy " + id + " cannot be read");
        } catch (IOException e) {
            if (mayBeDeleted && !existingIds().contains(id)) {
                return null;
            }
            throw e;
        }
    }

    /// Applies or undoes a plan.
    ///
    /// @param skipsOthers whether to skip a policy that has other rules than expected, or is
    ///     deleted
    void apply(ByteString plan, boolean isUndo, boolean skipsOthers) throws IOException {
        Waits.each(changes(plan), ConsulHttp.REQUESTS_MAX, change -> {
            String path = "acl/policy/" + text(change, "ID");
            if (!(policy(text(change, "ID"), skipsOthers) instanceof ObjectNode policy)) {
                return false;
            }
            boolean isExpected = text(policy, "Rules").equals(text(change, isUndo ? "ReadOnlyRules" : "Rules"));
            if (isExpected) {
                ObjectNode next = ConsulData.pick(policy, "ID", "Name", "Description", "Datacenters");
                next.put("Rules", text(change, isUndo ? "Rules" : "ReadOnlyRules"));
                servers.send("PUT", path, next);
            } else if (!skipsOthers) {
                throw new IOException("the ACL policy " + text(policy, "Name") + " has just changed: try again");
            }
            return isExpected;
        });
    }

    private static List<ObjectNode> changes(ByteString plan) {
        return ConsulData.objects(JsonDialect.LENIENT.parse(plan.toStringUtf8()));
    }
}
