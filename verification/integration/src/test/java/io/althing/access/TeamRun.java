package io.althing.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.althing.cli.CliRunner;
import io.althing.feature.messaging.state.model.Position;
import io.althing.protocol.rocketmq.remoting.PhysicalOffset;
import io.althing.store.auth.User;
import io.althing.store.command.AuthChange;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs a script on a new cluster with the team `shop` and its [Victim], which is called `bank` here,
/// and records the responses.
final class TeamRun {
    private static final int FLOOD_REQUESTS_MAX = 300;
    private static final int FLOOD_BYTES = 8_000;
    private static final int EXCEED_INTERVAL = 10;

    enum Activity {
        /// `bank` sends each request with its own names.
        BANK,
        /// `bank` then sends the mixes of each request too, and so has names that look like
        /// those of `shop`.
        BANK_MIXES,
        /// `shop` sends each request and its mixes: as a writer before `bank`, and as an
        /// administrator after it.
        SHOP,
        /// The administrator of `shop` comes first, and the writer last.
        SWAPPED,
        /// `shop` repeats each request that creates something, and `bank` follows while `shop`
        /// is at its limit.
        FLOOD,
        /// `shop` exceeds each limit of its team again and again.
        EXCEED,
        /// The team `bank` does not exist.
        WITHOUT_BANK,
        /// The mixes of `shop` include [NearNames].
        NEAR_NAMES
    }

    /// @param place the number of the request in the script, and whether it came before that of
    ///     `bank`
    record Sent(String place, Client client, TeamRequest line, String request) {}

    final Map<Sent, Wire.Reply> replies = new LinkedHashMap<>();
    final List<String> faults = new ArrayList<>();
    int limitsReached;

    private final Victim victim;
    private final Set<Activity> activities;
    private final Map<String, String> variables = new HashMap<>();
    private final SecuredCluster cluster;
    private final Wires wires;
    private final CliRunner ctl;
    private final Path folder;
    private String protocol = "";
    private boolean isFilling;
    private final OwnLimits ownLimits;

    private TeamRun(Victim victim, Set<Activity> activities, SecuredCluster cluster, Wires wires, Path folder) {
        this.victim = victim;
        this.activities = activities;
        this.cluster = cluster;
        this.wires = wires;
        this.folder = folder;
        this.ownLimits = new OwnLimits(cluster, wires);
        this.ctl = CliRunner.of(cluster.members)
                .with("ALTHING_PASSWORD", Client.PASSWORD)
                .as("root");
    }

    static TeamRun of(List<TeamRequest> script, Path folder, Victim victim, Set<Activity> activities)
            throws IOException {
        try (var cluster = startCluster(List.of());
                var wires = new Wires(cluster)) {
            var run = new TeamRun(victim, activities, cluster, wires, folder);
            try (var _ = run.ownLimits) {
                run.prepare(script);
                for (int i = 0; i < script.size(); i++) {
                    run.step(i, script.get(i));
                }
            }
            return run;
        }
    }

    /// Runs a round of `team-limits.txt`, whose steps say when `bank` runs the script.
    static TeamRun of(List<TeamRequest> script, Path folder, LimitRound round, boolean hasShop) throws IOException {
        try (var recursor = Congestion.startRecursor();
                var cluster = startCluster(round.flags(recursor.getLocalPort()));
                var wires = new Wires(cluster)) {
            var run = new TeamRun(Victim.TEAM, Set.of(Activity.BANK), cluster, wires, folder);
            run.isFilling = true;
            run.prepare(script);
            try (var filler = new LimitFiller(run, script, cluster, hasShop)) {
                round.steps().forEach(filler::run);
            }
            return run;
        }
    }

    /// Runs the script of a [WaitingTeam].
    static TeamRun ofWaitingTeam(List<TeamRequest> script, Path folder, Victim victim) throws Exception {
        try (var cluster = startCluster(List.of());
                var wires = new Wires(cluster)) {
            var run = new TeamRun(victim, Set.of(), cluster, wires, folder);
            run.prepare(script);
            try (var team = new WaitingTeam(run, cluster, wires)) {
                team.run(script, victim);
            }
            return run;
        }
    }

    /// Runs a script with a [ReadingTeam].
    static TeamRun ofReadingTeam(List<TeamRequest> script, Path folder, Victim victim) throws IOException {
        try (var cluster = startCluster(List.of());
                var wires = new Wires(cluster)) {
            var run = new TeamRun(victim, Set.of(), cluster, wires, folder);
            run.prepare(script);
            new ReadingTeam(run, wires, victim).run(script);
            return run;
        }
    }

    private static SecuredCluster startCluster(List<String> moreFlags) throws IOException {
        var flags = new ArrayList<>(List.of("--auth-token-ttl=3600", "--unsafe-no-fsync=true"));
        // The script leaves a session with an ephemeral node behind. Its expiry would look like an effect of a team.
        flags.add("--zookeeper-max-session-timeout=1h");
        flags.addAll(moreFlags);
        return new SecuredCluster(flags.toArray(String[]::new));
    }

    private void prepare(List<TeamRequest> script) {
        ctl("shards add first 127.0.0.1:" + cluster.clientPort());
        ctl("shards move first --all");
        addTeam("shop", Client.SHOP_WRITER, Client.SHOP_ADMIN);
        addVictim();
        for (String team : List.of(victim.word, "shop")) {
            script.forEach(line -> variables.put(team + "_" + line.variable(), "999999999"));
            for (String name : List.of("_consulsession", "_query")) {
                variables.put(team + name, "99999999-9999-4999-9999-999999999999");
            }
            String key = Base64.getEncoder().encodeToString((team + "/hiddenlock/1").getBytes(UTF_8));
            variables.put(team + "_key", key);
            variables.put(team + "_leader", "{key:\"" + key + "\",rev:1}");
            variables.put(team + "_row", key);
            variables.put(team + "_recall", "zzzzzzzz-zzzzz-id");
            variables.put(team + "_xid", "127.0.0.1:1:999999999999999999");
            variables.put(team + "_handle", "zzzzz-0-0-zzzzzzzz");
            variables.put(
                    team + "_offset",
                    ""
                            + PhysicalOffset.of(team + "-hiddenclassic", new Position(0, 0))
                                    .value());
        }
        // The member registers its node for the first client of Consul.
        send("consul", "GET /v1/agent/self", Client.VICTIM);
        long member = cluster.members.member(0).status().memberId();
        Instant later = Instant.now().plusSeconds(3_600).truncatedTo(ChronoUnit.SECONDS);
        variables.put("member", Long.toUnsignedString(member));
        variables.put("hexmember", Long.toHexString(member));
        variables.put("later", Long.toString(later.toEpochMilli()));
        variables.put("timestamp", later.toString());
        variables.put("deadline", Long.toString(System.currentTimeMillis() + 170_000));
    }

    private void addTeam(String team, Client... users) {
        ctl("team add " + team);
        ctl("role grant-permission " + team + ":admin readwrite shards/transactions");
        ctl("role grant-permission " + team + ":writer readwrite shards/transactions");
        // Spring Cloud Config always adds the values of this environment.
        ctl("role grant-permission " + team + ":admin read --prefix config-environment/default/");
        // A rate would make the responses depend on the speed of the machine.
        limit(team, "'requests-per-second':0,'bytes-per-second':0");
        List.of(users).forEach(this::addUser);
    }

    private void addUser(Client client) {
        ctl("user add " + client.user + ":" + Client.PASSWORD);
        cluster.change(new AuthChange.GrantRole(client.user, client.role()));
    }

    private void addVictim() {
        if (victim == Victim.TEAM) {
            addTeam(victim.word, victim.client);
            if (activities.contains(Activity.WITHOUT_BANK)) {
                cluster.change(new AuthChange.DeleteTeam(victim.word));
            }
        } else if (victim == Victim.USER_WITHOUT_TEAM) {
            addTeam(victim.word);
            String role = victim.client.role();
            cluster.change(new AuthChange.AddRole(role));
            cluster.store()
                    .auth()
                    .role(victim.word + ":admin")
                    .rangePermissions()
                    .forEach(each -> cluster.change(new AuthChange.GrantPermission(role, each)));
            cluster.change(new AuthChange.DeleteTeam(victim.word));
            addUser(victim.client);
            // Only a user of a team gets the names of its Kubernetes Services with its other names.
            ctl("role grant-permission " + role + " read service/web." + victim.word + ".svc");
            ctl("role grant-permission " + role + " readwrite task-workers");
        } else if (!activities.contains(Activity.WITHOUT_BANK)) {
            send(
                    "kubernetes",
                    "POST /api/v1/namespaces {\"metadata\":{\"name\":\"" + victim.word + "\"}}",
                    Client.VICTIM);
            asRoot("Znodes/Write {operations:[{create:{path:'/" + victim.word + "'}}]}");
        }
    }

    void step(int number, TeamRequest line) throws IOException {
        if (line.protocol().equals("restore")) {
            restoreShop(number, line);
            return;
        }
        if (protocol.equals("nacos") && !line.protocol().equals("nacos")) {
            wires.nacos.endRegistrations();
        }
        protocol = line.protocol();
        if (line.kind().equals("attack")) {
            if (activities.contains(Activity.SHOP)) {
                record(number + "", line, Client.SHOP_ADMIN, line.of(victim.word));
            }
            return;
        }
        boolean isSwapped = activities.contains(Activity.SWAPPED);
        boolean hasShop = activities.contains(Activity.SHOP) && !line.kind().equals("only");
        if (hasShop) {
            Client first = isSwapped ? Client.SHOP_ADMIN : Client.SHOP_WRITER;
            sendOwn(number + " before", line, first, "shop");
            mixesOfShop(line).forEach(each -> record(number + " before", line, first, each));
        }
        boolean isLimited = activities.contains(Activity.FLOOD) && flood(number, line);
        if (activities.contains(Activity.EXCEED) && number % EXCEED_INTERVAL == 0) {
            ownLimits.exceed();
        }
        // A request of root without a name of its own would concern the data of shop too.
        if (activities.contains(Activity.BANK) && (!victim.isRoot() || line.hasSlots() || line.variable() != null)) {
            sendOwn(number + "", line, victim.client, victim.word);
        }
        if (activities.contains(Activity.BANK_MIXES)) {
            line.mixes("bank", "shop", false).forEach(each -> record(number + "", line, Client.BANK, each));
        }
        if (hasShop) {
            Client last = isSwapped ? Client.SHOP_WRITER : Client.SHOP_ADMIN;
            mixesOfShop(line).forEach(each -> record(number + " after", line, last, each));
            if (!line.mayWait()) {
                record(number + " after", line, last, line.of("shop"));
            }
        }
        if (isLimited) {
            limit("shop", "'stored-bytes':0");
        }
    }

    private Set<String> mixesOfShop(TeamRequest line) {
        return line.mixes("shop", victim.word, activities.contains(Activity.NEAR_NAMES));
    }

    Wire.Reply sendOwn(String place, TeamRequest line, Client client, String team) {
        String request = line.of(team);
        if (line.kind().equals("soon")) {
            // The test reports the last response if it lacks the text.
            var _ = Polling.isTrueWithin(Duration.ofSeconds(30), () -> {
                Wire.Reply reply = send(line.protocol(), request, client);
                return !reply.isOk() || reply.text().contains(line.expected());
            });
        }
        Wire.Reply reply = record(place, line, client, request);
        if (line.variable() != null) {
            Matcher value = Pattern.compile(line.capture()).matcher(reply.text());
            if (value.find()) {
                variables.put(team + "_" + line.variable(), value.group(1));
                variables.put(line.variable(), value.group(1));
            }
        }
        return reply;
    }

    /// Returns whether the request creates something, so that `shop` has got low limits.
    private boolean flood(int number, TeamRequest line) {
        long bytes = usedBytes();

        sendOwn(number + " before", line, Client.SHOP_ADMIN, "shop");
        if (line.mayWait() || usedBytes() <= bytes) {
            return false;
        }
        limit("shop", "'stored-bytes':" + (bytes + FLOOD_BYTES));
        for (int i = 0, useless = 0; i < FLOOD_REQUESTS_MAX && useless < 10; i++) {
            long before = usedBytes();
            Wire.Reply reply = send(line.protocol(), line.numbered("shop", number * 1_000 + i), Client.SHOP_ADMIN);
            if (!reply.isOk() && reply.text().matches("(?s).*(stored-bytes|RESOURCE_EXHAUSTED|error -125).*")) {
                limitsReached++;
                break;
            }
            useless = usedBytes() > before ? 0 : useless + 1;
        }
        return true;
    }

    private long usedBytes() {
        return cluster.store().account(User.account("shop:team")).storedBytes;
    }

    private void limit(String team, String limits) {
        asRoot("Limits/Set {role:'" + team + ":team',limits:{" + limits + "}}");
    }

    /// Exports, deletes and restores `shop`. The size of each team's export counts as a
    /// response to that team.
    private void restoreShop(int number, TeamRequest line) throws IOException {
        Map<String, List<String>> before = rowsOf("bank");
        replies.put(new Sent(number + "", Client.BANK, line, "export"), sizesOf(before));
        if (!activities.contains(Activity.SHOP)) {
            return;
        }
        replies.put(new Sent(number + "", Client.SHOP_ADMIN, line, "export"), sizesOf(rowsOf("shop")));
        Path file = Files.createTempDirectory(folder, "export").resolve("shop");
        ctl("team export shop " + file);
        for (String command : List.of("delete-data shop --yes", "restore shop --yes --file " + file)) {
            ctl("team " + command);
            rowsOf("bank").forEach((part, rows) -> {
                if (!rows.equals(before.get(part))) {
                    faults.add("`team " + command + "` changes the rows of bank in " + part);
                }
            });
        }
    }

    private static Wire.Reply sizesOf(Map<String, List<String>> rows) {
        var text = new StringBuilder();
        rows.forEach((part, each) -> text.append(each.isEmpty() ? "" : each.size() + " of " + part + ", "));
        return new Wire.Reply(true, text.toString());
    }

    private Map<String, List<String>> rowsOf(String team) {
        Map<String, List<String>> rows = new TreeMap<>();
        if (team.equals("bank") && (victim != Victim.TEAM || activities.contains(Activity.WITHOUT_BANK))) {
            return rows;
        }
        String from = "";
        for (int part = 0, parts = 1; part < parts; part += from.isEmpty() ? 1 : 0) {
            JsonObject page = asRoot("Teams/ReadData {name:" + team + ",part_number:" + part + ",from:'" + from + "'}");
            List<String> found = rows.computeIfAbsent(page.get("part").getAsString(), _ -> new ArrayList<>());
            // The cluster counts its attempts to reach an absent producer in these rows.
            boolean isRetried = page.get("part").getAsString().equals("messaging/prepared");
            if (page.has("rows")) {
                // A row without a value belongs to a session, and is not exported.
                page.getAsJsonArray("rows").asList().stream()
                        .filter(row -> row.getAsJsonObject().has("value"))
                        .forEach(row ->
                                found.add((isRetried ? row.getAsJsonObject().get("key") : row).toString()));
            }
            parts = page.get("parts").getAsInt();
            from = page.has("next") ? page.get("next").getAsString() : "";
        }
        // A timer deletes the chunks of deleted stacks. The short script reads a stack after the restore instead.
        rows.keySet().removeAll(Set.of("stacks/chunks", "stacks/uploads"));
        return rows;
    }

    private JsonObject asRoot(String request) {
        Wire.Reply reply = send("native", request, Client.VICTIM);
        assertThat(reply.isOk()).as(reply.text()).isTrue();
        return JsonParser.parseString(reply.text()).getAsJsonObject();
    }

    private void ctl(String command) {
        CliRunner.Ran ran = ctl.run(command.split(" "));
        assertThat(ran.code()).as(command + ": " + ran.err()).isZero();
    }

    private Wire.Reply record(String place, TeamRequest line, Client client, String request) {
        Wire.Reply reply = send(line.protocol(), request, client);
        replies.put(new Sent(place, client, line, request), reply.isOk() ? reply : withoutIds(request, reply));
        return reply;
    }

    /// Removes from a refusal the ids that its request has sent. The id of an absent team is made up,
    /// and so differs from the real id.
    private Wire.Reply withoutIds(String request, Wire.Reply refusal) {
        String text = refusal.text();
        for (Matcher name = Pattern.compile("\\$([a-z0-9]+_\\w+)").matcher(request); name.find(); ) {
            String id = variables.get(name.group(1));
            String hex = id.matches("\\d+") ? "|" + new BigInteger(id).toString(16) : "";
            text = text.replaceAll("\\b(" + Pattern.quote(id) + hex + ")\\b", "ID");
        }
        return new Wire.Reply(false, text);
    }

    private Wire.Reply send(String protocol, String template, Client client) {
        return send(wires, protocol, expand(template), client);
    }

    String expand(String template) {
        return Wires.expand(template, variables);
    }

    Wire.Reply send(Wires wires, String protocol, String request, Client client) {
        Wire wire = wires.of(protocol, request);
        if (!wire.hasLogin()) {
            cluster.admit(protocol, client.role());
        }
        try {
            return request.startsWith("Changes/List ") || request.startsWith("Transactions/CountOutcomes ")
                    ? readAllPages(wire, request, client)
                    : wire.send(request, client);
        } catch (Exception e) {
            // A mix can be malformed, or make the member close the connection.
            return new Wire.Reply(false, e.getClass().getName());
        } finally {
            cluster.admit(protocol, "");
        }
    }

    /// Joins the pages of a list by time, as `ctl` and the console do. A page also ends after at
    /// least 10,000 entries of all teams, so its end may differ if `shop` fills a limit of the
    /// cluster. In all other runs, the number of pages counts.
    private Wire.Reply readAllPages(Wire wire, String request, Client client) throws Exception {
        String period = request.startsWith("Changes/") ? "period_millis:86400000," : "";
        var all = new JsonObject();
        int pages = 0;
        for (JsonElement token = new JsonPrimitive(""); token != null; pages++) {
            Wire.Reply reply = wire.send(
                    request.replace("{", "{" + period + "page:" + token + ",").replace(",}", "}"), client);
            if (!reply.isOk()) {
                return reply;
            }
            JsonObject page = JsonParser.parseString(reply.text()).getAsJsonObject();
            token = page.remove("nextPage");
            page.asMap()
                    .forEach((field, items) -> all.asMap()
                            .computeIfAbsent(field, _ -> new JsonArray())
                            .getAsJsonArray()
                            .addAll(items.getAsJsonArray()));
        }
        all.addProperty("pages", isFilling ? 0 : pages);
        return new Wire.Reply(true, all.toString());
    }
}
