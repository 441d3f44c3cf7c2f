package io.althing.bench.migration;

import io.althing.client.Althing;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.StoreClient;
import io.althing.testkit.migration.WriteLoad;
import io.althing.testkit.peer.NacosServer;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Nacos 3 with authentication for its administration. An item is a file, and a group has 100.
final class RealNacos extends ConfigurationSystem {
    private static final String FILES = "/nacos/v1/cs/configs?";
    private static final String EXAMPLE = FILES + "tenant=team&group=examples&dataId=";
    private static final String PUBLIC_EXAMPLE = FILES + "group=examples&dataId=public";
    private static final String TENANTS = "/nacos/v3/admin/core/namespace";

    /// The cluster counts the files of all tenants when a client creates or reads one tenant.
    private static final int FILES_WITH_TENANTS_MAX = 20_000;

    /// Nacos would write several lines for each change, and a stack trace for each rejected one.
    private static final String LOGGING = """
        <configuration>
          <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
            <encoder><pattern>%d %level %logger %msg%n</pattern></encoder>
          </appender>
          <logger name="com.alibaba.nacos.config" level="OFF"/>
          <root level="WARN"><appender-ref ref="out"/></root>
        </configuration>""";

    private final int port = FreePorts.take(1).getFirst();
    private final String url = "http://127.0.0.1:" + port;
    private final Althing althing;
    private final Set<Integer> touched = ConcurrentHashMap.newKeySet();
    private String token = "";
    private boolean hasFewFiles;

    RealNacos(Path folder, TestCluster cluster, Althing althing) throws IOException {
        super("nacos", "nacos", folder, cluster);
        this.althing = althing;
    }

    /// Nacos copies all files to its disk when it starts, which takes minutes for a million. So the
    /// items are added afterwards, and Nacos copies each one only when it changes.
    @Override
    void start(int items) throws IOException {
        Path home = NacosServer.home();
        hasFewFiles = items <= FILES_WITH_TENANTS_MAX;
        awaitDatabase();
        sql("CREATE DATABASE nacos; USE nacos; " + Files.readString(home.resolve("conf/mysql-schema.sql")));
        List<String> options = jvmOptions(
                "logging.config=" + Files.writeString(folder.resolve("logback.xml"), LOGGING),
                "config_disk_type=rocksdb",
                "isManageCapacity=false",
                "spring.sql.init.platform=mysql",
                "db.num=1",
                "db.url.0=" + databaseAddress("jdbc:mysql://", "nacos?characterEncoding=utf8&" + JDBC_OPTIONS),
                "db.user.0=bench",
                "db.password.0=" + PASSWORD);
        startServer(NacosServer.program(folder, port, options));
        awaitServers();
        call("POST", url + "/nacos/v3/auth/user/admin", "password=" + PASSWORD);
        sql("INSERT INTO nacos.config_info (data_id, group_id, tenant_id, content, md5, type, gmt_modified) SELECT"
                + " CONCAT('item', seq), CONCAT('group', LPAD(seq DIV 100, 6, '0')), 'load', " + FIRST_VALUE
                + ", MD5(" + FIRST_VALUE + "), 'text', '2020-01-01' FROM nacos.seq_0_to_" + (items - 1)
                + "; ANALYZE TABLE nacos.config_info");
        Polling.isTrueWithin(Duration.ofMinutes(1), Duration.ofMillis(500), () -> succeeds(this::logIn));
    }

    /// Nacos knows a new user and its role only after it has refreshed its caches.
    private boolean logIn() throws IOException {
        token = call("POST", url + "/nacos/v3/auth/user/login", "username=nacos&password=" + PASSWORD)
                .replaceFirst("(?s).*\"accessToken\":\"([^\"]+)\".*", "$1");
        return administer("GET", url + TENANTS + "/list", "").status() == 200;
    }

    private String call(String method, String address, String form, String... headers) throws IOException {
        return send(method, address, form, headers).orThrow();
    }

    /// Sends a request as the administrator.
    private Response administer(String method, String address, String form) throws IOException {
        return send(method, address, form, "accessToken", token);
    }

    @Override
    boolean isServing() {
        return succeeds(() -> send("GET", url + EXAMPLE + "absent", "").status() == 404);
    }

    @Override
    String address() {
        return url + "," + databaseAddress("mysql://bench@", "nacos");
    }

    private static String group(int item) {
        return "group" + padded(item / 100);
    }

    private static String path(int item) {
        return FILES + "tenant=load&group=" + group(item) + "&dataId=item" + item;
    }

    @Override
    void write(boolean inCluster, int item, @Nullable String value) throws IOException {
        touched.add(item);
        String file = (inCluster ? memberUrl() : url) + path(item);
        String body = value == null ? call("DELETE", file, "") : call("POST", file, "content=" + value);
        // If its database fails during a transaction, Nacos 3.0 responds with the status 200 and an empty body.
        if (!body.equals("true")) {
            throw new IOException("the write was not confirmed: " + body);
        }
    }

    @Override
    Map<String, String> readFolder(boolean inCluster, int first) throws IOException {
        return inCluster ? listed(first) : stored(IntStream.range(first, first + 100));
    }

    @Override
    Map<String, String> readItem(boolean inCluster, int item) throws IOException {
        return inCluster ? served(item) : stored(IntStream.of(item));
    }

    /// Reads files from the database, because Nacos serves a change only some time after it.
    private Map<String, String> stored(IntStream items) throws IOException {
        String names = items.mapToObj(item -> "'item" + item + "'").collect(Collectors.joining(","));
        Map<String, String> values = new HashMap<>();
        sql("SELECT data_id, content FROM nacos.config_info WHERE data_id IN (" + names + ")")
                .forEach((name, text) -> values.put(StoreClient.name(number(name)), text));
        return values;
    }

    private static int number(String dataId) {
        return Integer.parseInt(dataId.substring("item".length()));
    }

    /// Reads a group in the cluster. Of the files that no writer has used, it checks only that they
    /// exist, because Nacos' API cannot read a million files in a reasonable time.
    private Map<String, String> listed(int first) throws IOException {
        Map<String, String> values = new HashMap<>();
        for (var file : althing.configAdmin()
                .list(List.of("default", group(first)), "")
                .await()
                .namespaces()) {
            int item = number(file.name().name());
            if (touched.contains(item)) {
                values.putAll(served(item));
            } else if (file.release() != 0) {
                values.put(StoreClient.name(item), WriteLoad.FIRST_VALUE);
            }
        }
        return values;
    }

    private Map<String, String> served(int item) throws IOException {
        Response response = send("GET", memberUrl() + path(item), "");
        return response.status() == 404 ? Map.of() : Map.of(StoreClient.name(item), response.orThrow());
    }

    private void publish(String base, String dataId, String form, String... headers) throws IOException {
        call("POST", base + EXAMPLE + dataId, form, headers);
    }

    @Override
    void createExamples() throws IOException {
        administer("POST", url + TENANTS, "namespaceId=team&namespaceName=Team").orThrow();
        call("POST", url + PUBLIC_EXAMPLE, "content=%E4%B8%AD'%5C");
        for (String name : List.of("a.properties", "b.yaml", "c")) {
            publish(
                    url,
                    name,
                    "content=a%3D1%0Ab%3D2&appName=shop&desc=kept&type="
                            + (name.equals("c") ? "text" : name.substring(2)));
        }
        publish(url, "a.properties", "content=a%3Dbeta", "betaIps", "127.0.0.1,192.0.2.1");
        publish(url, "b.yaml", "content=blue&tag=blue");
        publish(url, "b.yaml", "content=green&tag=green");
        publish(url, "cipher-d", "content=sealed&encryptedDataKey=key");
    }

    @Override
    void changeExamples() throws IOException {
        if (hasFewFiles) {
            call("POST", memberUrl() + "/nacos/v1/console/namespaces", "customNamespaceId=new&namespaceName=New");
        }
        call("POST", memberUrl() + PUBLIC_EXAMPLE, "content=%E6%96%87");
        call("DELETE", memberUrl() + EXAMPLE + "a.properties&beta=true", "");
        call("DELETE", memberUrl() + EXAMPLE + "b.yaml&tag=blue", "");
        publish(memberUrl(), "b.yaml", "content=changed&type=yaml");
        publish(memberUrl(), "b.yaml", "content=greener&tag=green");
        publish(memberUrl(), "c", "content=beta", "betaIps", "127.0.0.1");
        publish(memberUrl(), "cipher-d", "content=resealed&encryptedDataKey=other");
    }

    @Override
    List<String> readExamples(boolean inCluster) throws IOException {
        String base = inCluster ? memberUrl() : url;
        List<String> found = new ArrayList<>();
        for (String name : List.of("a.properties", "b.yaml", "b.yaml&tag=blue", "b.yaml&tag=green", "c", "cipher-d")) {
            Response response = send("GET", base + EXAMPLE + name, "");
            found.add(name + ": " + (response.status() == 404 ? "absent" : response.orThrow()));
        }
        found.add(call("GET", base + PUBLIC_EXAMPLE, ""));
        for (String tenant : hasFewFiles ? List.of("team", "new") : List.<String>of()) {
            String body = administer("GET", base + TENANTS + "?namespaceId=" + tenant, "")
                    .body();
            found.add(tenant + ": " + body.matches("(?s).*\"namespaceShowName\":\"(Team|New)\".*"));
        }
        return found;
    }

    /// Nacos' clients compare the MD5 sums of the texts, which [#readExamples] covers.
    @Override
    String notifyClient(boolean inCluster) {
        return "";
    }
}
