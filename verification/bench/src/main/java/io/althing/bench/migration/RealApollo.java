package io.althing.bench.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.StoreClient;
import io.althing.testkit.peer.ApolloServer;
import io.althing.testkit.peer.PeerJvm;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Apollo's config service and admin service. A namespace has 100 items, and an application has 10
/// namespaces. One write edits an item and releases its namespace.
final class RealApollo extends ConfigurationSystem {
    private static final Pattern PAIR = Pattern.compile("\"([^\"]+)\": ?\"([^\"]*)\"");
    private static final String USER = "'dataChangeCreatedBy':'bench','dataChangeLastModifiedBy':'bench'";

    /// A namespace.
    private record Place(String app, String cluster, String name) {
        static Place of(int item) {
            return new Place("app" + padded(item / 1_000), "default", "namespace" + padded(item / 100));
        }

        String path() {
            return "/apps/" + app + "/clusters/" + cluster + "/namespaces/" + name;
        }
    }

    private static final Place SHOP = new Place("shop", "default", "application");
    private static final Place EAST = new Place("shop", "east", "application");
    private static final Place COMMON = new Place("platform", "default", "common");
    private static final Place INHERITED = new Place("shop", "default", "common");
    private static final Place NEW = new Place("new", "default", "settings.yml");

    private final List<Integer> ports = FreePorts.take(2);
    private final String config = "http://127.0.0.1:" + ports.get(0);
    private final String admin = "http://127.0.0.1:" + ports.get(1);

    /// Two releases of one namespace at the same time can lose an edit in Apollo itself.
    private final List<Object> locks = Stream.generate(Object::new).limit(1_000).toList();

    private long notification = -1;

    RealApollo(Path folder, TestCluster cluster) throws IOException {
        super("apollo", "ApolloConfigDB", folder, cluster);
    }

    @Override
    void start(int items) throws IOException {
        String schema = Files.readString(PeerJvm.release("APOLLO_SCHEMA", "Apollo's file apolloconfigdb.sql"));
        awaitDatabase();
        sql(schema.substring(0, schema.lastIndexOf(';')));
        List<String> options = jvmOptions(
                "spring.profiles.active=github,custom-defined-discovery",
                "spring.datasource.url=" + databaseAddress("jdbc:mysql://", "ApolloConfigDB?" + JDBC_OPTIONS),
                "spring.datasource.username=bench",
                "spring.datasource.password=" + PASSWORD,
                "logging.level.com.ctrip=OFF");
        startServer(ApolloServer.program(folder, ApolloServer.configJar(), ports.get(0), options));
        startServer(ApolloServer.program(folder, ApolloServer.adminJar(), ports.get(1), options));
        String names = "CONCAT('app', LPAD(seq DIV 10, 6, '0')), 'default', CONCAT('namespace', LPAD(seq, 6, '0'))";
        String namespaces = " FROM seq_0_to_" + (items / 100 - 1) + ";";
        String apps = " FROM seq_0_to_" + (items - 1) / 1_000 + ";";
        sql("USE ApolloConfigDB; INSERT INTO App (AppId) SELECT CONCAT('app', LPAD(seq, 6, '0'))" + apps
                + "INSERT INTO Cluster (AppId, Name) SELECT CONCAT('app', LPAD(seq, 6, '0')), 'default'" + apps
                + "INSERT INTO AppNamespace (AppId, Comment, Name) SELECT " + names + namespaces
                + "INSERT INTO Namespace (Id, AppId, ClusterName, NamespaceName) SELECT seq + 1, " + names + namespaces
                + "SET @items = (SELECT JSON_OBJECTAGG(CONCAT('key', seq), " + FIRST_VALUE + ") FROM seq_0_to_99);"
                + "INSERT INTO `Release` (ReleaseKey, Comment, Configurations, AppId, ClusterName, NamespaceName)"
                + " SELECT seq, '', @items, " + names + namespaces
                + "INSERT INTO Item (NamespaceId, `Key`, Value, LineNum)"
                + " SELECT seq DIV 100 + 1, CONCAT('key', seq % 100), "
                + FIRST_VALUE + ", seq % 100 + 1 FROM seq_0_to_" + (items - 1)
                + "; ANALYZE TABLE App, Cluster, AppNamespace, Namespace, `Release`, Item");
        awaitServers();
    }

    @Override
    boolean isServing() {
        return succeeds(() ->
                send("GET", admin + "/apps/" + Place.of(0).app(), "").status() == 200
                        && !read(config, Place.of(0), "").isEmpty());
    }

    @Override
    String address() {
        return databaseAddress("mysql://bench@", "ApolloConfigDB");
    }

    /// Sends JSON that is written with single quotes.
    private String call(String method, String url, String json) throws IOException {
        return send(method, url, json.replace('\'', '"')).orThrow();
    }

    private static String field(String json, String name) {
        Matcher found = Pattern.compile("\"" + name + "\":\"?([^\",}]*)").matcher(json);
        return found.find() ? found.group(1) : json;
    }

    private String openApi(Place place) {
        return memberUrl() + "/openapi/v1/envs/default" + place.path();
    }

    /// Edits an item, and returns whether there was anything to do.
    private boolean edit(boolean inCluster, Place place, String key, @Nullable String value) throws IOException {
        String item = "{'key':'" + key + "','value':'" + value + "'," + USER;
        if (inCluster) {
            String url = openApi(place) + "/items/" + key + "?createIfNotExists=true&operator=bench";
            Response response =
                    value == null ? send("DELETE", url, "") : send("PUT", url, item.replace('\'', '"') + "}");
            return response.status() != 404 && response.orThrow() != null;
        }
        String items = admin + place.path() + "/items";
        Response found = send("GET", items + "/" + key, "");
        if (found.status() != 404) {
            String id = field(found.orThrow(), "id");
            call(
                    value == null ? "DELETE" : "PUT",
                    value == null ? admin + "/items/" + id + "?operator=bench" : items + "/" + id,
                    item + "}");
        } else if (value != null) {
            call("POST", items, item + ",'namespaceId':" + field(call("GET", admin + place.path(), ""), "id") + "}");
        }
        return found.status() != 404 || value != null;
    }

    private void release(boolean inCluster, Place place) throws IOException {
        if (inCluster) {
            call("POST", openApi(place) + "/releases", "{'releaseTitle':'bench'}");
        } else {
            call("POST", admin + place.path() + "/releases", "name=bench&comment=&operator=bench");
        }
    }

    private void set(boolean inCluster, Place place, String key, @Nullable String value) throws IOException {
        boolean isEdited = edit(inCluster, place, key, value);
        try {
            release(inCluster, place);
        } catch (StoreClient.Refused e) {
            // A later release may contain the edit.
            throw isEdited ? new IOException(e) : e;
        }
    }

    private Map<String, String> read(String base, Place place, String query) throws IOException {
        Response response =
                send("GET", base + "/configs/" + place.app() + "/" + place.cluster() + "/" + place.name() + query, "");
        if (response.status() == 404) {
            return Map.of();
        }
        String body = response.orThrow();
        int begin = body.indexOf("\"configurations\":{");
        return pairs(body.substring(begin, body.indexOf('}', begin)));
    }

    private static Map<String, String> pairs(String json) {
        Map<String, String> items = new TreeMap<>();
        for (Matcher pair = PAIR.matcher(json); pair.find(); ) {
            items.put(pair.group(1), pair.group(2));
        }
        return items;
    }

    /// Reads the latest release from the database.
    private Map<String, String> stored(Place place) throws IOException {
        return pairs(String.join(
                "",
                sql("SELECT Id, Configurations FROM ApolloConfigDB.`Release` FORCE INDEX (AppId_ClusterName_GroupName)"
                                + " WHERE AppId = '" + place.app() + "' AND ClusterName = 'default'"
                                + " AND NamespaceName = '" + place.name() + "' AND IsDeleted = 0 AND IsAbandoned = 0"
                                + " ORDER BY Id DESC LIMIT 1")
                        .values()));
    }

    @Override
    void write(boolean inCluster, int item, @Nullable String value) throws IOException {
        synchronized (locks.get(item / 100 % locks.size())) {
            set(inCluster, Place.of(item), "key" + item % 100, value);
        }
    }

    @Override
    Map<String, String> readFolder(boolean inCluster, int first) throws IOException {
        Map<String, String> values = new HashMap<>();
        Place place = Place.of(first);
        // The config service is too slow to serve all namespaces, so it serves every 20th.
        Map<String, String> items =
                inCluster || first / 100 % 20 == 1 ? read(inCluster ? memberUrl() : config, place, "") : stored(place);
        items.forEach((key, value) -> values.put(StoreClient.name(first + Integer.parseInt(key.substring(3))), value));
        return values;
    }

    @Override
    void createExamples() throws IOException {
        for (String app : List.of("shop", "platform")) {
            call(
                    "POST",
                    admin + "/apps",
                    "{'appId':'" + app + "','name':'x','orgId':'x','orgName':'x','ownerName':'x','ownerEmail':'x',"
                            + USER + "}");
        }
        call("POST", admin + "/apps/shop/clusters", "{'appId':'shop','name':'east'," + USER + "}");
        call(
                "POST",
                admin + "/apps/platform/appnamespaces",
                "{'appId':'platform','name':'common','isPublic':true,'comment':''," + USER + "}");
        call(
                "POST",
                admin + "/apps/shop/clusters/default/namespaces",
                "{'appId':'shop','clusterName':'default','namespaceName':'common'," + USER + "}");
        for (Place place : List.of(SHOP, EAST, COMMON, INHERITED)) {
            set(false, place, "owner", place.app() + "-" + place.cluster());
        }
        set(false, COMMON, "shared", "1");
        String name = field(call("POST", admin + SHOP.path() + "/branches", "operator=bench"), "clusterName");
        call(
                "PUT",
                admin + SHOP.path() + "/branches/" + name + "/rules",
                "{'appId':'shop','clusterName':'default','namespaceName':'application','branchName':'" + name
                        + "','ruleItems':[{'clientAppId':'shop','clientIpList':['192.0.2.1'],'clientLabelList':[]}],"
                        + USER + "}");
        set(false, new Place("shop", name, "application"), "gray", "1");
        edit(false, EAST, "draft", "1");
    }

    @Override
    void changeExamples() throws IOException {
        release(true, EAST);
        set(true, INHERITED, "owner", null);
        set(true, NEW, "content", "a: 1");
        call("DELETE", openApi(SHOP) + "/branches/default~canary", "");
        call("POST", openApi(EAST) + "/branches", "");
        edit(true, new Place("shop", "east~canary", "application"), "gray", "2");
        call("PUT", openApi(EAST) + "/branches/east~canary/rules", "{'ruleItems':[{'clientIpList':['192.0.2.1']}]}");
        call("POST", openApi(EAST) + "/branches/east~canary/releases", "{'releaseTitle':'gray'}");
    }

    @Override
    List<String> readExamples(boolean inCluster) throws IOException {
        List<String> found = new ArrayList<>();
        for (Place place : List.of(SHOP, EAST, INHERITED, new Place(Place.of(0).app(), "default", "common"), NEW)) {
            for (String query : List.of("?ip=192.0.2.1", "?ip=192.0.2.2")) {
                found.add(read(inCluster ? memberUrl() : config, place, query).toString());
            }
        }
        return found;
    }

    @Override
    String notifyClient(boolean inCluster) throws IOException {
        String value = "after-" + notification;
        set(inCluster, EAST, "notified", value);
        String base = inCluster ? memberUrl() : config;
        // The first notification may be for an earlier change, such as the copy of the last one on the other side.
        do {
            long before = notification;
            try {
                notification = awaitNotification(base);
            } catch (IOException e) {
                return "a client with the id " + before + " was not notified: " + e;
            }
            if (notification <= before) {
                return "a client with the id " + before + " got the id " + notification;
            }
        } while (!read(base, EAST, "?ip=192.0.2.1").containsValue(value));
        return "";
    }

    private long awaitNotification(String base) throws IOException {
        String known = "[{\"namespaceName\":\"application\",\"notificationId\":" + notification + "}]";
        String query = "?appId=shop&cluster=east&notifications=" + URLEncoder.encode(known, UTF_8);
        return Long.parseLong(
                field(send("GET", base + "/notifications/v2" + query, "").orThrow(), "notificationId"));
    }
}
