package io.althing.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A line of `access-matrix.txt` as a request that any team can send. Each name and each variable
/// of the line is a *slot*, which can be filled for the one team or for the other.
///
/// @param template the request, with `TEAM` in the place of a team's name
/// @param kind empty, or the word in brackets
/// @param expected the text in brackets, or null
/// @param variable the variable that `capture` finds in the response, or null
record TeamRequest(String protocol, String template, String kind, String expected, String variable, String capture) {
    /// These variables are the same for all clients, and belong to no team.
    private static final String COMMON = "(?!member|hexmember|later|timestamp|deadline|snapshot|commit|script)";

    private static final Pattern SLOT = Pattern.compile("TEAM([-/:]hidden[a-z]*)?|\\$" + COMMON + "\\w+");

    /// These calls can wait if a name has no data, or if they are repeated.
    private static final Pattern WAITING = Pattern.compile("^(Watch/Watch|v3lockpb|Election/(Campaign|Observe)|"
            + "Counters/Await|Messaging/Consume|Transactions/Participate|MessagingService/(Pull|Receive)Message)"
            + "|/notifications/|Listening-Configs");

    /// Replaces `from` by `to` in the lines that begin with `lines`, where the protocol comes
    /// first.
    private record Rule(String lines, String from, String to) {}

    /// A marker becomes `TEAM-MARKER`. These rules then adapt the lines that need another form.
    private static final List<Rule> RULES = List.of(
            new Rule("etcd (?!Auth)|terraform|consul .*(/kv/|\"KV\")", "TEAM-", "TEAM/"),
            new Rule("native (Locks|Sess|Work|Count|Rate|Znodes|ConsulK|Stacks|KeyT|Shards)", "TEAM-", "TEAM/"),
            new Rule("native HeldLocks", "TEAM-", "TEAM/"),
            new Rule("native Changes/.*consul-key|native Activity", "TEAM-", "TEAM/"),
            new Rule("native Messaging/Commit", "TEAM-(?=hidden(key|lock|owner|absent))", "TEAM/"),
            new Rule("native Stacks", "TEAM/(?=hidden(upload|lock))", "TEAM-"),
            new Rule("etcd KV/Range", "<([az])>", "<TEAM/$1>"),
            new Rule("etcd Auth|native Roles", "TEAM-hiddenrole", "TEAM:hiddenrole"),
            new Rule("etcd Auth|native Roles", "<TEAM-", "<TEAM/"),
            new Rule("zookeeper", "(?<= /)TEAM-", "TEAM/"),
            new Rule("zookeeper (GET_CH|MULTI)", " / ", " /TEAM "),
            new Rule("redis|native Redis", "TEAM-", "TEAM:"),
            // A set with one member gives no random responses.
            new Rule("redis S", "TEAM:hiddenmember", "member"),
            new Rule("redis", "other", "TEAM:hiddenother"),
            new Rule("native Configs", "namespace:\\{", "$0environment:TEAM,"),
            new Rule("native Tasks", "job:1", "job:\\$job"),
            new Rule("native Tasks/StartJob", "$", " => job=\"id\":(\\\\d+)"),
            new Rule("native Teams", "TEAM-hiddenteam", "TEAM"),
            // No session may end while the script runs on a slow machine.
            new Rule("etcd|native|redis", "(?<=TTL:|ttl_seconds:|EX )600\\b", "3600"),
            new Rule("native|seata", "(?<=timeout:|timeout_millis:)600000", "3600000"),
            new Rule("spring", "/default", "/TEAM"),
            new Rule("apollo", "envs/default", "envs/TEAM"),
            new Rule("apollo", "TEAM-(?=hiddenkey)", ""),
            new Rule("apollo", " /(?=config|notif|openapi/v1/apps)", " /TEAM/"),
            new Rule("nacos", "public", "TEAM"),
            new Rule("nacos", "\"dataId\"", "\"tenant\":\"TEAM\",$0"),
            new Rule("nacos", "(/[cn]s/[\\w/]+)\\??", "$1?tenant=TEAM&namespaceId=TEAM&"),
            new Rule("nacos", "old%01", "old%02TEAM%01"),
            new Rule("rocketmq", "(?<=offset:)\\d{19}", "\\$offset"),
            new Rule("kubernetes|native Kub", "TEAM-hiddenspace", "TEAM"),
            // Lenient JSON needs quotes around a slash or a colon.
            new Rule("etcd|native|rocketmq|seata", "(?<=[:\\[,])TEAM[\\w/:-]*(?=[,}\\]])", "\"$0\""));

    static List<TeamRequest> read(String file) throws IOException {
        List<TeamRequest> requests = new ArrayList<>();
        String protocol = "";
        for (String line : AccessMatrixTest.lines(file)) {
            if (line.startsWith("[")) {
                protocol = line.substring(1, line.length() - 1);
            } else {
                requests.add(parse(protocol, line));
            }
        }
        return requests;
    }

    private static TeamRequest parse(String protocol, String line) {
        String subject = protocol + " " + line.replaceFirst("^\\(.*?\\) ", "");
        String adapted = line.replace("hidden", "TEAM-hidden");
        for (Rule rule : RULES) {
            if (Pattern.compile(rule.lines).matcher(subject).lookingAt()) {
                adapted = adapted.replaceAll(rule.from, rule.to);
            }
        }
        Matcher parts = AccessMatrixTest.LINE.matcher(adapted);
        if (!parts.matches()) {
            throw new AssertionError(line);
        }
        String kind = parts.group(1) == null ? "" : parts.group(1);
        return new TeamRequest(protocol, parts.group(3), kind, parts.group(2), parts.group(4), parts.group(5));
    }

    boolean mayWait() {
        return WAITING.matcher(template).find();
    }

    /// Returns the request with the names and variables of one team.
    String of(String team) {
        return fill(slot -> valueOf(slot, team));
    }

    /// Returns the requests in which a team uses the names and ids of the other team: in all slots,
    /// in all but one, and in one slot in several spellings.
    ///
    /// @param hasNearNames whether to add the spellings of [NearNames]
    Set<String> mixes(String team, String other, boolean hasNearNames) {
        Set<String> requests = new LinkedHashSet<>(List.of(of(other)));
        for (String chosen : mayWait() ? List.<String>of() : slots()) {
            requests.add(fill(slot -> valueOf(slot, slot.equals(chosen) ? team : other)));
            for (String spelling : spellings(chosen, team, other)) {
                requests.add(fill(slot -> slot.equals(chosen) ? spelling : valueOf(slot, team)));
            }
            if (hasNearNames && !chosen.startsWith("$")) {
                NearNames.of(protocol, valueOf(chosen, other), valueOf(chosen, team))
                        .forEach(name -> requests.add(with(chosen, name, team)));
            }
        }
        // A revision is no id: it selects a state of the sender's own object.
        requests.removeIf(each -> each.contains(other + "_objectrevision") && !each.equals(of(other)));
        requests.remove(of(team));
        return requests;
    }

    private static List<String> spellings(String slot, String team, String other) {
        String foreign = valueOf(slot, other);
        if (slot.startsWith("$")) {
            return List.of(foreign);
        }
        return List.of(
                foreign,
                foreign.toUpperCase(Locale.ROOT),
                slot.replaceFirst("TEAM.", "").replace("TEAM", "default"),
                slot.contains("/") ? team + "/../" + foreign : valueOf(slot, team) + "." + other + ".svc");
    }

    /// Returns the request of a team with any text in one slot.
    private String with(String chosen, String name, String team) {
        return SLOT.matcher(template)
                .replaceAll(slot -> Matcher.quoteReplacement(
                        slot.group().equals(chosen)
                                ? escaped(name, template.substring(0, slot.start()))
                                : valueOf(slot.group(), team)));
    }

    /// Escapes a name for its place in a request, which the text before the name shows.
    private static String escaped(String name, String before) {
        if (before.matches("[A-Z]+ /\\S*") && Wires.HTTP.matcher(before).lookingAt()) {
            return URLEncoder.encode(name, UTF_8).replace("+", "%20").replace("%2F", "/");
        }
        if (before.lastIndexOf('<') > before.lastIndexOf('>')) {
            return name;
        }
        if (before.chars().filter(each -> each == '"').count() % 2 == 1) {
            String quoted = new JsonPrimitive(name).toString();
            return quoted.substring(1, quoted.length() - 1);
        }
        // The other wires separate their fields by spaces.
        return name.replace(' ', '\t');
    }

    boolean hasSlots() {
        return !slots().isEmpty();
    }

    /// Returns the request of a team with new names. The number decides which slots get them.
    String numbered(String team, int number) {
        List<String> slots = slots();
        int chosen = number % (slots.size() + 1);
        return fill(slot -> valueOf(slot, team)
                + (slot.contains("hidden") && (chosen == slots.size() || chosen == slots.indexOf(slot))
                        ? "x" + number
                        : ""));
    }

    private List<String> slots() {
        return SLOT.matcher(template)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
    }

    private static String valueOf(String slot, String team) {
        return slot.replace("TEAM", team).replace("$", "$" + team + "_");
    }

    private String fill(UnaryOperator<String> values) {
        return SLOT.matcher(template).replaceAll(slot -> Matcher.quoteReplacement(values.apply(slot.group())));
    }
}
