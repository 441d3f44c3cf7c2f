package io.althing.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Removes from a response what may differ between two runs: revisions, times, random values, and
/// the totals of the cluster.
final class ComparedText {
    /// The responses to these requests are totals. Only their success and the teams' names in
    /// them count.
    private static final Pattern TOTALS = Pattern.compile("Maintenance/Status.*|INFO|TIME|ROLE|[a-z]{4}"
            + "|\\S+ \\S*/(metrics|actuator/prometheus|vars|monitor|agent/host"
            + "|ui/(cluster|protocols|attention|history))\\b.*");

    /// These responses have revisions and times in binary. Their errors, lengths and words count.
    private static final Pattern BINARY =
            Pattern.compile("zookeeper [A-Z].*|rocketmq classic (\\w*PULL|FIND_|VIEW_).*|nacos .*export.*");

    /// All numbers in the responses to these requests are times, revisions or ports.
    private static final Pattern NUMBERS =
            Pattern.compile("(P?TTL|ALTHING.REVISION|CLIENT|HELLO|SENTINEL|KV/RangeStream) .*"
                    + "|.*/(kubeconfig|agent/self|cluster/node/list|ui/addresses .*)");

    /// The key of a lock contains the id of its lease.
    private static final Pattern ENCODED_KEY = Pattern.compile("(?<=\"key\":\")([A-Za-z0-9+/=]{4}){6,}(?=\")");

    private static final Pattern USED_NAME = Pattern.compile(
            "\"name\":\"((?:[A-Za-z0-9+/]{4})*+(?:[A-Za-z0-9+/]{3}=|[A-Za-z0-9+/]{2}==)?)\"(?!,\"source)");

    private static final Pattern NAME = Pattern.compile("(?i)^error -?\\d+|bank|shop|hidden[a-z]{3}");

    /// These lists are shuffled, or ordered by random ids.
    private static final Pattern UNORDERED =
            Pattern.compile("Sessions/List .*|GET /v1/(session/|query).*|(SRV|A|PTR) .*");

    /// Which refusals the audit log records depends on time. Only the teams of their users count.
    private static final Pattern AUDITED_TEAM = Pattern.compile("\"user\":\"(bank|shop)");

    private static final Pattern OUTCOME_COUNT = Pattern.compile("(committed|rolledBack)\":(\\d+)");

    /// The first group of each pattern is kept, and the rest is removed.
    private static final List<Pattern> VARYING = Stream.of(
                    // These strings come first, because a later pattern could match the end of a random one.
                    "(?i)()(?=\":\")(?<=handle|page|secret|secretID|certificate|duration|releaseKey|continue"
                            + "|secretKey)\":\"[^\"]+",
                    // Random values, addresses and dates.
                    "()\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}",
                    "()-?\\b\\p{XDigit}{10,}\\b",
                    "(127\\.0\\.0\\.1:)\\d+",
                    "()\\d{4}-\\d\\d-\\d\\d[T ][\\d:.]+",
                    "(?i)\\b(date|content-length|etag|last-modified)=\\[[^\\]]*",
                    // A team's usage has rates, and the sizes of stored revisions and times.
                    "(),\"(storedBytes|used)\":\"\\d+\"",
                    // Totals.
                    "(),\"(scheduledMessages|preparedMessages|connectionId)\":[^,}]+",
                    // Revisions and durations, and the values that are derived from them.
                    "(),\"(ageMillis\":\"\\d+|(\\d+[ms])+)\"",
                    "(\"tokens\"|\"expired\"):\\[[^\\]]*",
                    "(with token|current release|at revision) \\d+",
                    "(cancelled: |/releases/|\\+application\":|\"label\":\"default\",\"version\":\")\\d+",
                    "(\"version\":\")\\p{XDigit}+-",
                    "(?i)()(?=[\"=:])(?<=revision|rev|snapshot|index|millis|seconds|ttl|zxid|token|release|draft"
                            + "|resourceVersion|\\bid|\\bjob|ltime|notificationId|lastContact|scheduled"
                            + "|\"base|\"source|\"permissions)[\"=:\\[ ]+-?\\d*\"?",
                    "(\"token)[\\w.-]{20,}")
            .map(Pattern::compile)
            .toList();

    private ComparedText() {}

    static boolean isTotal(String request) {
        return TOTALS.matcher(request).matches();
    }

    static String of(TeamRun.Sent sent, Wire.Reply reply) {
        String request = sent.request();
        String text = reply.text();

        if (request.startsWith("POST /ui/history")) {
            // Its names depend on when the member has sampled. They are a part of those of /ui/metrics.
            return Boolean.toString(reply.isOk());
        }
        if (request.startsWith("POST /ui/attention")) {
            // A finding about a full quota of the cluster is a total. It names the largest users of the reader's team.
            return reply.isOk() + " foreign: " + text.contains(sent.client().isOfShop() ? "bank" : "shop");
        }
        if (isTotal(request)) {
            return reply.isOk() + " " + namesIn(text);
        }
        if (request.matches("[HZ]RAND(FIELD|MEMBER) .*") && reply.isOk()) {
            // The item is chosen at random. Other requests of the script list all items of these keys.
            return "is empty: " + text.matches("\\W*(-1|0|nil)?\\W*");
        }
        if (request.equals("CLIENT LIST")) {
            // The list can still have the connection of the last request, which has just been closed.
            text = text.replaceAll("\\d+|\\$", "").lines().distinct().collect(Collectors.joining("\n"));
        }
        if (request.startsWith("Audit/") && reply.isOk()) {
            return AUDITED_TEAM
                    .matcher(text)
                    .results()
                    .map(MatchResult::group)
                    .distinct()
                    .sorted()
                    .collect(Collectors.joining());
        }
        if (request.startsWith("Activity/") && reply.isOk()) {
            // The rates, and so the order and the end of the lists, depend on time.
            return teamsInView(text);
        }
        if (request.startsWith("Changes/List") && reply.isOk()) {
            text = groupedByKind(text);
        }
        if (request.startsWith("Transactions/CountOutcomes") && reply.isOk()) {
            // The interval in which a transaction ends depends on time. The console adds up the pages too.
            return OUTCOME_COUNT
                    .matcher(text)
                    .results()
                    .collect(Collectors.groupingBy(
                            each -> each.group(1), Collectors.summingInt(each -> Integer.parseInt(each.group(2)))))
                    .toString();
        }
        if (request.matches("GET /nacos/\\S+/listener\\?.*") && reply.isOk()) {
            // Members report their listeners some seconds later. None may be in the other team's namespace.
            return "foreign: " + text.contains(sent.client().isOfShop() ? "bank\"" : "+shop\"");
        }
        if (request.startsWith("Stacks/")
                && !text.matches("(?s).*\"user\":\"" + (sent.client().isOfShop() ? "(?!shop-)" : "shop-") + ".*")) {
            // A team's own clients lose their places in the queue of a lock after 5 s.
            text = text.replaceAll(",\"waiting\":\\d+|,\"waiters\":\\[[^\\]]*]", "");
        }
        if (BINARY.matcher(sent.line().protocol() + " " + request).matches()) {
            return reply.isOk() + " " + text.length() + " " + namesIn(text);
        }
        text = ENCODED_KEY
                .matcher(text)
                .replaceAll(key ->
                        Matcher.quoteReplacement(new String(Base64.getDecoder().decode(key.group()), ISO_8859_1)));
        for (Pattern each : VARYING) {
            text = each.matcher(text).replaceAll("$1");
        }
        if (UNORDERED.matcher(request).matches()) {
            return Stream.of(text.split("[,\\[\\]\n]")).sorted().collect(Collectors.joining(","));
        }
        return NUMBERS.matcher(request).matches() ? text.replaceAll("\\d+", "") : text;
    }

    /// Changes of different kinds are merged by their milliseconds, so only the order within each
    /// kind is fixed.
    private static String groupedByKind(String text) {
        JsonObject list = JsonParser.parseString(text).getAsJsonObject();
        if (list.get("changes") instanceof JsonArray changes) {
            changes.asList()
                    .sort(Comparator.comparing(
                            each -> each.getAsJsonObject().get("kind").getAsString()));
            for (JsonElement change : changes) {
                change.getAsJsonObject()
                        .asMap()
                        .computeIfPresent(
                                "name",
                                (_, name) -> new JsonPrimitive(
                                        new String(Base64.getDecoder().decode(name.getAsString()), ISO_8859_1)));
            }
        }
        return list.toString();
    }

    /// Returns which teams occur in the names and clients of a view of who uses what, and whether the
    /// view has hidden clients.
    private static String teamsInView(String text) {
        String decoded = USED_NAME
                .matcher(text)
                .replaceAll(name ->
                        Matcher.quoteReplacement(new String(Base64.getDecoder().decode(name.group(1)), ISO_8859_1)));
        return Stream.of("bank", "shop", "isHidden").filter(decoded::contains).collect(Collectors.joining(" "));
    }

    /// Returns the part of a text around an index, for a report.
    static String excerpt(String text, int at) {
        return text.substring(Math.max(0, at - 50), Math.min(text.length(), at + 150))
                .replaceAll("\\p{Cntrl}", " ");
    }

    private static String namesIn(String text) {
        return NAME.matcher(text).results().map(MatchResult::group).collect(Collectors.joining(" "));
    }
}
