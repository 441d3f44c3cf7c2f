package io.althing.protocol.dns.answer;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/// The thing that a DNS name within a served domain refers to, such as a service or a node.
sealed interface Subject {
    /// The instances of a service.
    ///
    /// @param tag the tag that instances must have, or an empty string for all instances
    record Service(String name, String tag) implements Subject {}

    record Node(String name) implements Subject {}

    /// A prepared query of Consul's API.
    record Query(String name) implements Subject {}

    /// An IP address that is written in the name itself, in hexadecimal.
    record Address(InetAddress address) implements Subject {}

    /// A name that has no records but has names below it, such as `service.consul`. It must be
    /// reported as existing, because some resolvers query one label at a time.
    record Parent() implements Subject {}

    record Unknown() implements Subject {}

    Set<String> KINDS = Set.of("service", "node", "query", "addr");

    /// Adds the label `service` to a name in the form of RFC 2782, where Consul lets clients omit it.
    static List<String> withKind(List<String> labels) {
        int count =
                (int) labels.stream().takeWhile(each -> each.startsWith("_")).count();
        if (count == 0 || labels.stream().anyMatch(KINDS::contains)) {
            return labels;
        }
        List<String> all = new ArrayList<>(labels);
        all.add(count, "service");
        return all;
    }

    /// Returns the data centre at the end of a name, or an empty string if there is none. For
    /// example, it returns `dc2` for `web.service.dc2` and for `web.service.dc2.dc`.
    ///
    /// @param labels the labels before the domain, in lower case
    static String datacenter(List<String> labels) {
        int last = labels.size() - 1;
        boolean hasKind = last > 0 && KINDS.contains(labels.get(last - 1));
        if (last > 0 && !hasKind && labels.get(last).equals("dc")) {
            return labels.get(last - 1);
        }
        return last >= 0 && !KINDS.contains(labels.get(last)) && (hasKind || last == 0) ? labels.get(last) : "";
    }

    /// Parses a name.
    ///
    /// @param labels the labels before the data centre and the domain, in lower case
    static Subject of(List<String> labels) {
        int end = labels.size();
        if (end == 0) {
            return new Parent();
        }
        String kind = labels.get(end - 1);
        if (!KINDS.contains(kind)) {
            return new Unknown();
        }
        List<String> names = labels.subList(0, end - 1);
        if (names.isEmpty()) {
            return new Parent();
        }
        return switch (kind) {
            case "service" -> service(names);
            case "node" -> new Node(String.join(".", names));
            case "query" -> new Query(String.join(".", names));
            default -> address(names);
        };
    }

    private static Subject service(List<String> names) {
        String last = names.getLast();
        if (!last.startsWith("_")) {
            return new Service(last, String.join(".", names.subList(0, names.size() - 1)));
        }
        // The form of RFC 2782 is _NAME._PROTOCOL. Consul also allows a tag in place of the protocol.
        if (names.size() == 1) {
            return new Parent();
        }
        if (names.size() > 2 || !names.getFirst().startsWith("_")) {
            return new Unknown();
        }
        String tag = last.equals("_tcp") ? "" : last.substring(1);
        return new Service(names.getFirst().substring(1), tag);
    }

    private static Subject address(List<String> names) {
        String digits = names.getFirst();
        if (names.size() > 1 || digits.length() != 8 && digits.length() != 32) {
            return new Unknown();
        }
        try {
            return new Address(InetAddress.getByAddress(HexFormat.of().parseHex(digits)));
        } catch (IllegalArgumentException | UnknownHostException _) {
            return new Unknown();
        }
    }
}
