package io.althing.cli.usage;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ActivityCoverage;
import io.althing.api.v1.ClientIdentity;
import io.althing.api.v1.NameUse;
import io.althing.api.v1.SilentMember;
import io.althing.api.v1.UsedName;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.client.kv.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Formats the parts that the views of who uses what have in common.
public final class ViewText {
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9_+=-]{24,}");

    private ViewText() {}

    public static Bytes bytes(UsedName name) {
        return Bytes.of(name.getName().toByteArray());
    }

    /// Returns a name for a table. `*` marks a prefix, and `…` a summary of several names.
    public static String name(UsedName name) {
        if (name.getIsSummary() && name.getName().isEmpty()) {
            return "(other names)";
        }
        return EscapedText.cell(bytes(name)) + (name.getIsSummary() ? "…" : name.getIsPrefix() ? "*" : "");
    }

    /// Works like [#name], but shortens the parts that look like tokens. People paste the lists of
    /// other clients' names into tickets, and the name of a session's key can be its secret.
    public static String masked(UsedName name) {
        String text = new String(name.getName().toByteArray(), StandardCharsets.ISO_8859_1);
        String masked = TOKEN.matcher(text)
                .replaceAll(part -> isRandom(part.group()) ? part.group().substring(0, 6) + "[...]" : part.group());
        boolean isKey = name.getKind().matches("(.*-)?key|znode|lock|counter|redis-channel");
        return name(
                isKey
                        ? name.toBuilder()
                                .setName(ByteString.copyFrom(masked, StandardCharsets.ISO_8859_1))
                                .build()
                        : name);
    }

    private static boolean isRandom(String text) {
        return text.chars().filter(Character::isDigit).count() >= 3
                && text.chars().anyMatch(Character::isLetter);
    }

    /// Returns the kind and the name, or a dash if there is no name.
    static String kindAndName(UsedName name) {
        return name.getKind().isEmpty() ? "-" : EscapedText.cell(name.getKind()) + " " + masked(name);
    }

    /// Describes a client in a few words, such as `orders (user shop-orders, redis, 10.0.0.7)`.
    public static String client(ClientIdentity client) {
        if (client.getIsHidden()) {
            return "a client that you may not see";
        }
        String details = Stream.of(
                        client.getUser().isEmpty() ? "" : "user " + client.getUser(),
                        client.getProtocol(),
                        client.getAddress())
                .filter(each -> !each.isEmpty())
                .collect(Collectors.joining(", "));
        return EscapedText.line(
                (client.getApplication().isEmpty() ? "unnamed" : client.getApplication()) + " (" + details + ")");
    }

    static Json json(ClientIdentity client) {
        return Json.of("application", client.getApplication())
                .with("user", client.getUser())
                .with("team", client.getTeam())
                .with("address", client.getAddress())
                .with("protocol", client.getProtocol())
                .with("library", client.getLibrary())
                .with("hidden", client.getIsHidden());
    }

    static Json json(UsedName name) {
        return Json.of("kind", name.getKind())
                .with("name", bytes(name))
                .with("prefix", name.getIsPrefix())
                .with("summary", name.getIsSummary());
    }

    static Json json(NameUse use) {
        return json(use.getName())
                .with("use", use.getType())
                .with("requests", use.getRequests())
                .with("open", use.getOpen())
                .with("first", Instant.ofEpochMilli(use.getFirstMillis()))
                .with("last", Instant.ofEpochMilli(use.getLastMillis()));
    }

    static Json json(ActivityCoverage coverage) {
        return Json.of("complete", coverage.getIsComplete())
                .with("since", Instant.ofEpochMilli(coverage.getSinceMillis()))
                .with("sinceReason", coverage.getSinceReason())
                .with("truncated", coverage.getIsTruncated())
                .with("lostClients", coverage.getHasLostClients())
                .with(
                        "silent",
                        coverage.getSilentList().stream()
                                .map(each -> Json.of("member", each.getName()).with("reason", each.getReason()))
                                .toList());
    }

    /// Returns how long ago something happened, by the clock of the member that gathered the view.
    static String ago(long millis, ActivityCoverage coverage) {
        return InstantFormat.since(Instant.ofEpochMilli(millis), Instant.ofEpochMilli(coverage.getNowMillis()))
                + " ago";
    }

    static String last(NameUse use, ActivityCoverage coverage) {
        return use.getOpen() > 0 ? "now" : ago(use.getLastMillis(), coverage);
    }

    /// Explains the summaries among the printed names, if there are any.
    static void explainSummaries(CommonOptions options, Stream<UsedName> names) {
        if (names.anyMatch(UsedName::getIsSummary)) {
            options.printNote("PREFIX… and (other names) each sum up many names, which are too many to list. The client"
                    + " may not have used a particular one");
        }
    }

    /// Says how far back a view reaches.
    static String reach(ActivityCoverage coverage) {
        return "the record begins " + ago(coverage.getSinceMillis(), coverage) + ", when "
                + EscapedText.line(coverage.getSinceReason());
    }

    /// Returns one sentence for each reason why clients can be missing from a view.
    public static List<String> gaps(ActivityCoverage coverage) {
        List<String> gaps = new ArrayList<>();
        for (SilentMember each : coverage.getSilentList()) {
            gaps.add("incomplete: the clients of " + EscapedText.line(each.getName())
                    + " are missing, because it does not respond: " + EscapedText.line(each.getReason()));
        }
        if (coverage.getHasLostClients()) {
            gaps.add("incomplete: a member lacks the memory to record all connected clients; give it a larger heap");
        }
        return gaps;
    }

    /// Prints the gaps of a view, and returns the command's exit code.
    static int finish(CommonOptions options, ActivityCoverage coverage) {
        List<String> gaps = gaps(coverage);
        gaps.forEach(options::printNote);
        return gaps.isEmpty() ? 0 : CommandFailure.INCOMPLETE;
    }

    /// Returns the length of the period that begins at the time of an option; 0 if it is empty.
    static long periodMillis(String since) {
        if (since.isEmpty()) {
            return 0;
        }
        Instant now = Instant.now();
        try {
            return Math.max(
                    1,
                    Duration.between(InstantFormat.read(since, now, ZoneId.systemDefault()), now)
                            .toMillis());
        } catch (IllegalArgumentException e) {
            throw CommandFailure.misused("--since: " + e.getMessage());
        }
    }

    static String rate(double perSecond) {
        return String.format(Locale.ROOT, perSecond < 0.1 ? "%.2f" : "%.1f", perSecond);
    }
}
