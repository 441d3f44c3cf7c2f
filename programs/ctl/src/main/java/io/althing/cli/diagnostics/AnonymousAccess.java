package io.althing.cli.diagnostics;

import io.althing.cli.command.CommonOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The access that clients without a login have while authentication is enabled, according to the
/// members' metrics.
///
/// @param byProtocol the access for each protocol that any member serves: `none`, `roles` or `root`
public record AnonymousAccess(SortedMap<String, String> byProtocol) {
    /// The prefix of the user that clients without a login act as. The name of the protocol
    /// follows, as in `anonymous@redis`.
    public static final String USER_PREFIX = "anonymous@";

    private static final Pattern LABELS = Pattern.compile("protocol=\"(.*)\",access=\"(.*)\"");

    private static final Finding.Topic ANONYMOUS = Finding.about("anonymous", "cluster");

    /// Reads the access from the metrics of the members at the endpoints, which needs no login.
    /// Members that do not respond are skipped.
    public static AnonymousAccess fetch(CommonOptions commonOptions) {
        List<MetricsSample> samples = new ArrayList<>();
        try (var client = new MemberHttpClient(commonOptions)) {
            for (String endpoint : commonOptions.addresses()) {
                try {
                    samples.add(client.metrics(endpoint));
                } catch (IOException _) {
                    // Skip this member. The other members report the same access, unless they serve other
                    // protocols.
                }
            }
        }
        return of(samples);
    }

    static AnonymousAccess of(List<MetricsSample> samples) {
        var byProtocol = new TreeMap<String, String>();
        samples.stream()
                .flatMap(sample -> sample.with("althing_anonymous_access", "").keySet().stream())
                .map(LABELS::matcher)
                .filter(Matcher::matches)
                .forEach(labels -> byProtocol.put(labels.group(1), labels.group(2)));
        return new AnonymousAccess(byProtocol);
    }

    /// Returns the protocols whose clients without a login get this access.
    public List<String> with(String access) {
        return byProtocol.keySet().stream()
                .filter(each -> access.equals(byProtocol.get(each)))
                .toList();
    }

    /// Returns a sentence for each kind of access that a protocol has.
    public List<String> describe() {
        return Stream.of(
                        line("none", "are refused by"),
                        line("roles", "have the roles of anonymous@PROTOCOL in"),
                        line("root", "have all permissions in"))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<String> line(String access, String text) {
        return Optional.of(with(access))
                .filter(all -> !all.isEmpty())
                .map(all -> "clients without a login " + text + ": " + String.join(", ", all));
    }

    /// Returns the finding for `doctor`, which is a warning if anonymous clients have all
    /// permissions. Call this method only if authentication is enabled.
    Finding finding() {
        return with("root").isEmpty()
                ? ANONYMOUS.ok(String.join("; ", describe()))
                : ANONYMOUS.warning(
                        describe().getLast(),
                        "give them a narrower role with `ctl auth allow-anonymous PROTOCOL ROLE`, or let"
                                + " them log in and run `ctl auth deny-anonymous PROTOCOL`");
    }
}
