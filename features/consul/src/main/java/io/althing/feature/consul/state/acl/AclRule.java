package io.althing.feature.consul.state.acl;

import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.AsciiCase;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// One rule of an ACL policy.
///
/// @param name the name or prefix that the rule covers, in the form that permissions use, such as
///     `service/web`
public record AclRule(String name, boolean isPrefix, Disposition disposition) {
    /// The name whose permission a caller needs to read or change policies, roles and tokens.
    public static final String ACL = "althing/consul/acl";

    public static final String OPERATOR = "operator";

    /// The prefixes of the names that rules can cover, one for each kind of Consul resource.
    public static final List<String> KINDS =
            List.of("agent/", "event/", "key/", "node/", "query/", "service/", "session/");

    /// The access that a rule grants. If two rules have the same name, `DENY` wins over `WRITE`,
    /// and `WRITE` wins over `READ`.
    public enum Disposition {
        READ,
        WRITE,
        DENY
    }

    /// Returns whether this rule covers only names of Consul's resources. All other names belong to
    /// other protocols, and a user who may write policies must not be able to grant access to them.
    boolean isOfConsul() {
        return KINDS.stream().anyMatch(name::startsWith) || !isPrefix && (name.equals(ACL) || name.equals(OPERATOR));
    }

    /// Translates rules into the permissions that they grant together. As in Consul, a rule for an
    /// exact name wins over prefix rules, and a longer prefix wins over a shorter one.
    static List<RangePermission> permissions(List<AclRule> rules) {
        SortedMap<Bytes, Disposition> exact = merged(rules, false);
        SortedMap<Bytes, Disposition> prefixes = merged(rules, true);
        var bounds = new TreeSet<Bytes>();
        Stream.concat(
                        exact.keySet().stream().map(KeyRange::single),
                        prefixes.keySet().stream().map(KeyRange::prefix))
                .forEach(range -> bounds.addAll(List.of(range.from(), Objects.requireNonNull(range.to()))));
        List<RangePermission> permissions = new ArrayList<>();
        // A stack of the rule prefixes that contain the current bound, with the longest prefix last.
        List<Bytes> open = new ArrayList<>();
        for (Bytes from : bounds) {
            while (!open.isEmpty() && !KeyRange.prefix(open.getLast()).contains(from)) {
                open.removeLast();
            }
            if (prefixes.containsKey(from)) {
                open.add(from);
            }
            Disposition winner =
                    exact.getOrDefault(from, open.isEmpty() ? Disposition.DENY : prefixes.get(open.getLast()));
            if (winner != Disposition.DENY) {
                permissions.add(new RangePermission(
                        winner == Disposition.READ ? Access.READ : Access.READ_WRITE,
                        new KeyRange(from, bounds.higher(from))));
            }
        }
        return permissions;
    }

    private static SortedMap<Bytes, Disposition> merged(List<AclRule> rules, boolean isPrefix) {
        var merged = new TreeMap<Bytes, Disposition>();
        var lowerCase = new TreeSet<Bytes>();
        for (AclRule rule : rules) {
            if (rule.isPrefix == isPrefix) {
                merged.merge(Bytes.utf8(rule.name), rule.disposition, (a, b) -> a.compareTo(b) > 0 ? a : b);
                if (rule.disposition == Disposition.WRITE && rule.ignoresCase()) {
                    lowerCase.add(Bytes.utf8(AsciiCase.lower(rule.name)));
                }
            }
        }
        // Consul's catalog treats `Orders` as `orders`, so registering `Orders` needs both names. The lower-case
        // name is granted too, unless a rule denies it.
        rules.stream()
                .filter(rule -> rule.isPrefix == isPrefix && rule.disposition == Disposition.DENY)
                .forEach(rule -> lowerCase.remove(Bytes.utf8(AsciiCase.lower(rule.name))));
        lowerCase.forEach(name -> merged.putIfAbsent(name, Disposition.WRITE));
        return merged;
    }

    private boolean ignoresCase() {
        return name.startsWith("service/") || name.startsWith("node/") || name.startsWith("query/");
    }
}
