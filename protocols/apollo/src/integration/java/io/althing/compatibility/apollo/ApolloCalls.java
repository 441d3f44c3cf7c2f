package io.althing.compatibility.apollo;

import static io.althing.platform.differential.Differential.pick;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.compatibility.CallSequences.Step;
import io.althing.compatibility.HttpResults;
import io.althing.platform.differential.Boundaries;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Generates the calls of `apollo-openapi` and `apollo-client`. The application `$CASE` has two
/// clusters, and overrides a public namespace of the application `$CASE-owner`.
record ApolloCalls(Random random) {
    private static final String AUTHOR = "'dataChangeCreatedBy':'apollo','dataChangeLastModifiedBy':'apollo'";
    private static final String RELEASE = "'releaseTitle':'title','releaseComment':'why','releasedBy':'apollo'";
    private static final String COMMON = "$CASE-common";
    private static final Step NOTIFICATIONS = new Step("notifications", true, "POLL", "", "");

    static final Step RELEASE_MARKER =
            open("release", "POST", namespace("$CASE", "default", "always") + "/releases", RELEASE);

    private static String namespace(String application, String cluster, String name) {
        return "/envs/DEV/apps/" + application + "/clusters/" + cluster + "/namespaces/" + name;
    }

    /// Returns the calls that each sequence starts with.
    static List<Step> preparation() {
        String app = "'assignAppRoleToSelf':true,'admins':['apollo'],'app':{'appId':'%1$s','name':'%1$s',"
                + "'orgId':'TEST1','orgName':'test','ownerName':'apollo','ownerEmail':'a@example.com'}";
        return List.of(
                open("createApp", "POST", "/apps", app.formatted("$CASE")),
                open("createApp", "POST", "/apps", app.formatted("$CASE-owner")),
                createCluster("east"),
                createNamespace("$CASE", "settings", "yml", false),
                createNamespace("$CASE", "always", "properties", false),
                createNamespace("$CASE-owner", COMMON, "properties", true),
                new Step("link", false, "LINK", "", ""),
                open(
                        "createItem",
                        "POST",
                        namespace("$CASE", "default", COMMON) + "/items",
                        "'key':'a','value':'own'"));
    }

    private static Step createCluster(String name) {
        return open("createCluster", "POST", "/envs/DEV/apps/$CASE/clusters", "'appId':'$CASE','name':'" + name + "'");
    }

    private static Step createNamespace(String application, String name, String format, boolean isPublic) {
        return open(
                "createNamespace",
                "POST",
                "/apps/" + application + "/appnamespaces",
                "'appId':'%s','name':'%s','format':'%s','isPublic':%s,'appendNamespacePrefix':false,'comment':'about'"
                        .formatted(application, name, format, isPublic));
    }

    List<List<Step>> sequence() {
        String name = pick(random, "application", "application", "settings.yml", COMMON);
        String main = namespace("$CASE", "default", name);
        String other =
                name.equals(COMMON) ? namespace("$CASE-owner", "default", name) : namespace("$CASE", "east", name);
        var changes = Stream.generate(() -> {
                    String path = pick(random, main, main, other);
                    List<Step> steps = new ArrayList<>(writes(path, name));
                    steps.addAll(List.of(NOTIFICATIONS, clientRead(name), scriptRead(path, name)));
                    return steps;
                })
                .limit(10);
        // Rollbacks come last, because only Althing also rolls back the items that scripts edit.
        var rollbacks = Stream.generate(() ->
                List.of(open("rollBack", "ROLLBACK", pick(random, main, other), ""), NOTIFICATIONS, clientRead(name)));
        return Stream.concat(changes, rollbacks.limit(2)).toList();
    }

    /// Returns writes and reads that each have a boundary value in one field.
    List<List<Step>> boundaries() {
        var boundaries = new Boundaries(random);
        String path = namespace("$CASE", "default", "application");
        Step release = open("release", "POST", path + "/releases", RELEASE);
        Step read = new Step("configs", true, "CLIENT", "/configs/$CASE/default/application?ip=10.0.0.1", "");
        Supplier<List<Step>> draw = () -> switch (random.nextInt(6)) {
            case 0, 1 -> {
                var item = Map.of("key", "k" + random.nextInt(1_000_000), "value", "v", "comment", "why");
                yield List.of(bounded("createItem", path + "/items", item, 128, 256, 20_000), release, read);
            }
            case 2 -> {
                var fields = Map.of("releaseTitle", "title", "releaseComment", "why", "releasedBy", "apollo");
                yield List.of(bounded("release", path + "/releases", fields, 64, 256));
            }
            case 3 ->
                List.of(bounded(
                        "createCluster",
                        "/envs/DEV/apps/$CASE/clusters",
                        Map.of("appId", "$CASE", "name", "north"),
                        32));
            case 4 -> {
                String query = pick(random, "?size=10&page=", "?page=0&size=") + boundaries.integer();
                yield List.of(open("items", "GET", path + "/items" + query, ""));
            }
            default -> {
                String query = "&" + pick(random, "label", "dataCenter", "messages", "future") + "="
                        + URLEncoder.encode(boundaries.text(), UTF_8);
                yield List.of(release, new Step("configs", true, "CLIENT", read.target() + query, ""));
            }
        };
        return Stream.generate(draw).limit(8).toList();
    }

    private Step bounded(String name, String path, Map<String, String> usual, int... limits) {
        var fields = new Boundaries(random).inOneField(usual, field -> !field.matches("appId|releasedBy"), limits);
        fields.putAll(Map.of("dataChangeCreatedBy", "apollo", "dataChangeLastModifiedBy", "apollo"));
        return new Step(name, false, "POST", path, HttpResults.json(fields));
    }

    private List<Step> writes(String path, String name) {
        Step release = open("release", "POST", path + "/releases", RELEASE);
        return switch (random.nextInt(10)) {
            case 0 -> List.of(edit(path, name));

            case 2, 3 -> path.contains("-owner") ? List.of(release) : grayRelease(path, name, release);
            case 4 ->
                List.of(pick(
                        random,
                        release,
                        createCluster("west"),
                        createNamespace("$CASE", "more", pick(random, "json", "txt", "odd"), false)));
            default -> List.of(edit(path, name), release);
        };
    }

    private List<Step> grayRelease(String path, String name, Step release) {
        String branch = path + "/branches/$BRANCH";
        String rule = pick(
                random,
                "'clientIpList':['10.0.0.1'],'clientLabelList':[]",
                "'clientIpList':['*'],'clientLabelList':[]",
                "'clientIpList':[],'clientLabelList':['blue']");
        return List.of(
                open("createBranch", "POST", path + "/branches?operator=apollo", ""),
                edit(path.replaceFirst("clusters/\\w+", "clusters/\\$BRANCH"), name),
                open(
                        "putRules",
                        "PUT",
                        branch + "/rules?operator=apollo",
                        "'ruleItems':[{'clientAppId':'$CASE'," + rule + "}]"),
                open("grayRelease", "POST", branch + "/releases", RELEASE),
                clientRead(name),
                edit(path, name),
                pick(
                        random,
                        release,
                        open("rules", "GET", branch + "/rules", ""),
                        open("branch", "GET", path + "/branches", "")),
                clientRead(name),
                pick(
                        random,
                        open("merge", "POST", branch + "/merge?deleteBranch=true", RELEASE),
                        open("deleteBranch", "DELETE", branch + "?operator=apollo", "")));
    }

    private String key(String namespace) {
        return namespace.endsWith(".yml") ? "content" : pick(random, "a", "a", "b.c", "d-e");
    }

    private Step edit(String path, String namespace) {
        String key = key(namespace);
        String item = "'key':'" + key + "','value':'" + pick(random, "a: 1", "b: 2\\nc: 中=#\\\\", " d: 3 ", "") + "'";
        Step put = open("putItem", "PUT", path + "/items/" + key + "?createIfNotExists=true", item);
        return pick(
                random,
                put,
                put,
                put,
                open("createItem", "POST", path + "/items", item),
                open("updateItem", "PUT", path + "/items/" + key, item),
                open("deleteItem", "DELETE", path + "/items/" + key + "?operator=apollo", ""));
    }

    private Step scriptRead(String path, String name) {
        return pick(
                random,
                open("namespace", "GET", path, ""),
                open("item", "GET", path + "/items/" + key(name), ""),
                open("items", "GET", path + "/items?size=10&page=" + pick(random, 0, 0, 1), ""),
                open("latest", "GET", path + "/releases/latest", ""),
                pick(
                        random,
                        open("lock", "GET", path + "/lock", ""),
                        open("namespaces", "GET", path.substring(0, path.lastIndexOf('/')), ""),
                        open("apps", "GET", "/apps?appIds=$CASE", ""),
                        open("clusters", "GET", "/apps/$CASE/envclusters", ""),
                        open("cluster", "GET", "/envs/DEV/apps/$CASE/clusters/" + pick(random, "east", "west"), "")));
    }

    private Step clientRead(String name) {
        String route = pick(random, "configs", "configs", "configfiles", "configfiles/json");
        String spelling = name.equals("application") ? pick(random, name, "Application", name + ".properties") : name;
        return new Step(
                route,
                true,
                "CLIENT",
                "/%s/$CASE/%s/%s?ip=10.0.0.%d%s"
                        .formatted(
                                route,
                                pick(random, "default", "east", "unknown"),
                                spelling,
                                pick(random, 1, 2),
                                pick(random, "", "&label=blue", "&dataCenter=east")),
                "");
    }

    /// Returns a call of the open API, whose fields are written with single quotes.
    private static Step open(String name, String method, String path, String fields) {
        String body = fields.isEmpty() ? "" : ("{" + fields + "," + AUTHOR + "}").replace('\'', '"');
        return new Step(name, method.equals("GET"), method, path, body);
    }
}
