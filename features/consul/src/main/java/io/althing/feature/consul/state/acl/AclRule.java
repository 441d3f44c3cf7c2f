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

/// One rule of a policy.
///
/// @param name as permissions have it, such as `service/web`
public record AclRule(String name, boolean isPrefix, Disposition disposition) {
    /// The key whose permission allows to read or to change policies, roles and tokens.
    public static final String ACL = "althing/consul/acl";

    public static final String OPERATOR = "operator";

    /// The kinds of names that a rule can be about.
    public static final List<String> KINDS =
            List.of("agent/", "event/", "key/", "node/", "query/", "service/", "session/");

    /// Of two rules for the same name, the later constant wins.
    public enum Disposition {
        READ,
        WRITE,
        DENY
    }

    /// Returns whether this is about a name of Consul. Others belong to other protocols, and who may
    /// write policies must not get them.
    boolean isOfConsul() {
        return KINDS.stream().anyMatch(name::startsWith) || !isPrefix && (name.equals(ACL) || name.equals(OPERATOR));
    }

    /// Returns the ranges that rules allow together. As in Consul, the rule for a name wins over those for
    /// its prefixes, and a longer prefix over a shorter one.
    static List<RangePermission> permissions(List<AclRule> rules) {
        SortedMap<Bytes, Disposition> exact = merged(rules, false);
        SortedMap<Bytes, Disposition> prefixes = merged(rules, true);
        var bounds = new TreeSet<Bytes>();
        Stream.concat(
                        exact.keySet().stream().map(KeyRange::single),
                        prefixes.keySet().stream().map(KeyRange::prefix))
                .forEach(range -> bounds.addAll(List.of(range.from(), Objects.requireNonNull(range.to()))));
        List<RangePermission> permissions = new ArrayList<>();
        // The prefixes of the current bound, the longest last.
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
        // To register `Orders`, a user also needs `orders`, for which Consul's catalog takes it.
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
