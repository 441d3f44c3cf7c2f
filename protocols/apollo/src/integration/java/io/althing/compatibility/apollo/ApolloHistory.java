package io.althing.compatibility.apollo;

import static io.althing.platform.differential.Differential.pick;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.platform.differential.Boundaries;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/// Generates what happens to three applications during a migration. The application `shop` has its own namespaces,
/// and overrides a public namespace of `owner`. The third application is created only after the switch.
final class ApolloHistory {
    private static final String DEFAULT = "default";
    private static final Map<String, String> RELEASE = Map.of("releaseTitle", "title", "releasedBy", "apollo");

    /// A namespace in one cluster.
    record Place(String app, String cluster, String name) {
        String path() {
            return "/apps/" + app + "/clusters/" + cluster + "/namespaces/" + name;
        }

        /// Returns whether the namespace has a format other than properties.
        boolean isFile() {
            return name.startsWith("file.");
        }
    }

    /// A request to the open API, or to Apollo's admin service if the path begins with `ADMIN`. The request can
    /// have placeholders for the environment, and for the id, the branch and the latest release of the place.
    record Call(Place place, String method, String path, Map<String, ?> body) {}

    private final Random random;
    private final Boundaries boundaries;
    private final String id;
    private final String shop;
    private final String owner;
    private final String late;
    private final String cluster;
    private final String common;
    private final String added;

    /// All namespaces that exist at some time, and some that clients only ask for.
    final List<Place> places = new ArrayList<>();

    /// The calls that create the applications in Apollo. All of them must succeed.
    final List<Call> preparation = new ArrayList<>();

    ApolloHistory(Random random) {
        this.random = random;
        this.boundaries = new Boundaries(random);
        this.id = Integer.toHexString(random.nextInt(1 << 24));
        this.shop = pick(random, "shop-", "Shop.API_", "0", "s".repeat(58)) + id;
        this.owner = pick(random, "owner-", "OWNER.") + id;
        this.late = pick(random, "late-", "Late.") + id;
        this.cluster = pick(random, "east", "SHA-JQ.1", "_", "c".repeat(32));
        this.common = pick(random, "common-" + id, "TEST1.Common" + id, "file." + id + ".yml");
        this.added = pick(random, "added-" + id, "file." + id + ".json");
        String file = "file." + pick(random, "yml", "yaml", "json", "xml", "txt");
        // Apollo allows these names for properties, although some look like the name of a file.
        String odd = pick(random, "plain.txt", "Plain.YML", "json", "DB_pool-1.x", "n".repeat(32));
        for (String each : List.of(DEFAULT, cluster)) {
            Stream.of("application", file, odd, common, added).forEach(name -> places.add(new Place(shop, each, name)));
            Stream.of("application", common).forEach(name -> places.add(new Place(owner, each, name)));
        }
        Stream.of("application", common, added).forEach(name -> places.add(new Place(late, DEFAULT, name)));
        places.add(new Place(late, cluster, file));
        List.of(shop, owner).forEach(this::prepareApplication);
        preparation.addAll(
                List.of(declare(shop, file, false), declare(shop, odd, false), declare(owner, common, true)));
        for (String each : List.of(DEFAULT, cluster)) {
            var link = Map.of("appId", shop, "clusterName", each, "namespaceName", common);
            preparation.add(post("ADMIN/apps/" + shop + "/clusters/" + each + "/namespaces", link));
        }
    }

    /// Returns the applications that Apollo has from the start.
    List<String> applications() {
        return List.of(shop, owner);
    }

    private Call post(String path, Map<String, ?> body) {
        return new Call(places.getFirst(), "POST", path, body);
    }

    private void prepareApplication(String app) {
        var fields = Map.of(
                "appId", app, "name", app, "orgId", "T", "orgName", "T", "ownerName", "apollo", "ownerEmail", "a@b.c");
        preparation.add(post("/apps", Map.of("assignAppRoleToSelf", true, "app", fields)));
        preparation.add(post("/envs/$ENV/apps/" + app + "/clusters", Map.of("appId", app, "name", cluster)));
        for (int i = 0, count = random.nextInt(4); i < count; i++) {
            String secret = Long.toHexString(random.nextLong());
            boolean isEnabled = i == 0 || random.nextBoolean();
            var key = Map.of("appId", app, "secret", secret, "enabled", isEnabled, "mode", i == 2 ? 1 : 0);
            preparation.add(post("ADMIN/apps/" + app + "/accesskeys", key));
        }
    }

    private Call declare(String app, String name, boolean isPublic) {
        boolean isFile = new Place(app, DEFAULT, name).isFile();
        int dot = name.lastIndexOf('.');
        return post(
                "/apps/" + app + "/appnamespaces",
                Map.of(
                        "appId",
                        app,
                        "name",
                        isFile ? name.substring(0, dot) : name,
                        "format",
                        isFile ? name.substring(dot + 1) : "properties",
                        "isPublic",
                        isPublic,
                        "appendNamespacePrefix",
                        false));
    }

    /// Draws changes in Apollo. Apollo rejects some of them, such as the rollback of a first release.
    List<Call> changesInApollo(int count) {
        List<Place> known = places.stream()
                .filter(place -> !place.app().equals(late) && !place.name().equals(added))
                .toList();
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Place place = known.get(random.nextInt(known.size()));
            String admin = "ADMIN" + place.path();
            switch (random.nextInt(20)) {
                case 0 -> calls.add(new Call(place, "DELETE", admin, Map.of()));
                case 1 ->
                    calls.add(new Call(
                            place, "POST", admin + "/comment_items", Map.of("comment", "# why", "namespaceId", "$ID")));
                default -> calls.addAll(change(place));
            }
        }
        return calls;
    }

    /// Draws changes in the cluster, which also creates a namespace, and an application with its first edit.
    List<Call> changesInCluster(int count) {
        List<Call> calls = new ArrayList<>(List.of(declare(shop, added, random.nextBoolean())));
        for (int i = 0; i < count; i++) {
            calls.addAll(change(places.get(random.nextInt(places.size()))));
        }
        return calls;
    }

    private List<Call> change(Place place) {
        String path = "/envs/$ENV" + place.path();
        var release = new Call(place, "POST", path + "/releases", RELEASE);
        List<Call> calls = new ArrayList<>(edits(place, path));
        switch (random.nextInt(10)) {
            case 0 -> {}
            case 1 ->
                calls.addAll(
                        List.of(release, new Call(place, "PUT", "/envs/$ENV/releases/$RELEASE/rollback", Map.of())));
            case 2, 3, 4 -> {
                calls.addAll(random.nextInt(4) == 0 ? List.of() : List.of(release));
                calls.addAll(grayRelease(place, path));
            }
            default -> calls.add(release);
        }
        return calls;
    }

    /// Returns the steps of a gray release, which stops at any stage.
    private List<Call> grayRelease(Place place, String path) {
        String branch = path + "/branches/$BRANCH";
        List<Call> calls = new ArrayList<>(List.of(new Call(place, "POST", path + "/branches", Map.of())));
        calls.addAll(edits(place, "/envs/$ENV" + new Place(place.app(), "$BRANCH", place.name()).path()));
        // A migration refuses the gray rules of public namespaces.
        if (!(place.app().equals(owner) && place.name().equals(common)
                || place.name().equals(added))) {
            var rules = Stream.generate(() -> rule(place))
                    .limit(random.nextInt(1, 3))
                    .toList();
            calls.add(new Call(place, "PUT", branch + "/rules", Map.of("ruleItems", rules)));
        }
        if (random.nextInt(4) > 0) {
            calls.add(new Call(place, "POST", branch + "/releases", RELEASE));
        }
        switch (random.nextInt(6)) {
            case 0 -> calls.add(new Call(place, "POST", branch + "/merge", RELEASE));
            case 1 -> calls.add(new Call(place, "DELETE", branch, Map.of()));
            default -> {}
        }
        return calls;
    }

    private Map<String, ?> rule(Place place) {
        return Map.of(
                "clientAppId", boundaries.sometimes(place.app(), () -> "another"),
                "clientIpList",
                        Stream.generate(() -> pick(random, "10.0.0.1", "10.0.0.1", "::1", "*"))
                                .limit(random.nextInt(3))
                                .toList(),
                "clientLabelList",
                        Stream.generate(() -> pick(random, "blue", "blue", boundaries.text()))
                                .limit(random.nextInt(3))
                                .toList());
    }

    private List<Call> edits(Place place, String path) {
        List<Call> calls = new ArrayList<>();
        // A migration refuses an override of a public file that has only items other than `content`.
        boolean isOnlyContent = place.isFile() && mayOverride(place);
        for (int i = place.isFile() ? 1 : random.nextInt(1, 5); i > 0; i--) {
            String drawn = place.isFile() ? boundaries.sometimes("content", this::key) : key();
            String key = isOnlyContent ? "content" : drawn;
            String item = path + "/encodedItems/"
                    + Base64.getUrlEncoder().withoutPadding().encodeToString(key.getBytes(UTF_8));
            var body = Map.of("key", key, "value", value(), "comment", pick(random, "", "why"));
            calls.add(new Call(place, "PUT", item + "?createIfNotExists=true", body));
            if (random.nextInt(8) == 0) {
                calls.add(new Call(place, "DELETE", item, Map.of()));
            }
        }
        return calls;
    }

    private boolean mayOverride(Place place) {
        return place.name().equals(common)
                ? !place.app().equals(owner)
                : place.name().equals(added) && !place.app().equals(shop);
    }

    /// Some of the keys are equal in MariaDB, which ignores case, accents and trailing spaces.
    private String key() {
        return pick(
                random,
                pick(random, "a", "a", "a ", "A", "ä"),
                pick(random, "a", "a ", "content", "#a", "!a", "it's", "k".repeat(128)),
                boundaries.text());
    }

    private String value() {
        return pick(
                random,
                boundaries.text(),
                "v" + random.nextInt(1_000),
                pick(random, "", "a: 1\r\nb: 中\n", "{\"a\": [1, 2.50]}", "<a>&amp;</a>", "{ not: [valid", "${a}"),
                pick(random, "\\", "\\u0041", "'; --", "\t\0\u001a\u007f", "\u2028\ufeff", "😀é".repeat(6_666)));
    }

    @Override
    public String toString() {
        return "the applications " + List.of(shop, owner, late);
    }
}
