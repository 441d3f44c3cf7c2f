package io.althing.cli.migrate.nacos;

import static io.althing.cli.migrate.JsonServer.field;
import static io.althing.cli.migrate.JsonServer.list;
import static io.althing.cli.migrate.JsonServer.text;
import static io.althing.cli.migrate.JsonServer.texts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.JsonServer.Reply;
import io.althing.cli.migrate.engine.Findings;
import io.althing.cli.migrate.engine.Findings.Level;
import io.althing.cli.migrate.nacos.NacosTables.FileKey;
import io.althing.client.nacos.NacosArchive;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The client for Nacos' HTTP API, on the source or on the cluster. Nacos 3 has disabled version 1
/// of the API, and older servers lack version 3. So each call has both forms. Thread-safe.
public final class NacosApi implements AutoCloseable {
    private static final Set<Integer> ABSENT = Set.of(404, 410, 501);
    private static final int PAGE_FILES = 100;

    /// The errors of MySQL and MariaDB for a value that a column cannot hold. Nacos reports them with
    /// the status 500, like a failure of the database, but a retry does not help.
    private static final Pattern UNSTORABLE = Pattern.compile("Incorrect string value|Data too long for column");

    /// Lists of services and instances come as one page, because Nacos does not sort them.
    private static final Map<String, String> ONE_PAGE = Map.of("pageNo", "1", "pageSize", "100001");

    /// A service in Nacos' terms.
    public record Service(String namespace, String group, String name) {
        public static Service of(String inCluster) {
            String[] parts = inCluster.split("@@", -1);
            return parts.length == 3
                    ? new Service(parts[0], parts[1], parts[2])
                    : new Service("public", "DEFAULT_GROUP", inCluster);
        }

        public String inCluster() {
            return namespace.equals("public") && group.equals("DEFAULT_GROUP")
                    ? name
                    : String.join("@@", namespace, group, name);
        }
    }

    /// A Nacos namespace.
    ///
    /// @param id empty for the public namespace
    public record Namespace(String id, String name, String description) {}

    private final JsonServer http;
    private final String contextPath;
    private final String user;
    private final String password;
    private volatile boolean isLoggedIn;
    private volatile @Nullable Boolean hasFirstApi;
    private volatile @Nullable Boolean isThirdVersion;

    /// Creates a client that logs in with its first request, unless the password is empty.
    NacosApi(JsonServer http, String contextPath, String user, String password) {
        this.http = http;
        this.contextPath = contextPath;
        this.user = user;
        this.password = password;
    }

    /// Normalises a namespace id: `public` becomes the empty string.
    static String id(String namespace) {
        return namespace.equals("public") ? "" : namespace;
    }

    public <T> T withFailover(JsonServer.Work<T> work) throws IOException {
        return http.withFailover(work);
    }

    /// Sends a request. The parameters of a `POST` are its body, and otherwise they are its query.
    private Reply exchange(
            URI server, String method, String path, Map<String, String> parameters, Map<String, String> headers)
            throws IOException {
        String query = JsonServer.query(new TreeMap<>(parameters));
        Map<String, String> all = new TreeMap<>(headers);
        all.put("Content-Type", "application/x-www-form-urlencoded");
        boolean isForm = method.equals("POST");
        return http.send(
                server,
                method,
                contextPath + path + (isForm || query.isEmpty() ? "" : "?" + query),
                (isForm ? query : "").getBytes(StandardCharsets.UTF_8),
                all);
    }

    /// Logs in first, and again when the token has expired.
    private Reply send(
            URI server, String method, String path, Map<String, String> parameters, Map<String, String> headers)
            throws IOException {
        if (isLoggedIn || password.isEmpty()) {
            Reply reply = exchange(server, method, path, parameters, headers);
            if (password.isEmpty() || reply.status() != 401 && reply.status() != 403) {
                return reply;
            }
        }
        var form = Map.of("username", user, "password", password);
        Reply login = exchange(server, "POST", "/v1/auth/login", form, Map.of());
        login = ABSENT.contains(login.status())
                ? exchange(server, "POST", "/v3/auth/user/login", form, Map.of())
                : login;
        if (!ABSENT.contains(login.status())) {
            http.setHeader("Authorization", "Bearer " + text(login.json(), "accessToken"));
        }
        isLoggedIn = true;
        return exchange(server, method, path, parameters, headers);
    }

    Reply send(String method, String path, Map<String, String> parameters) throws IOException {
        return send(http.current(), method, path, parameters, Map.of());
    }

    private boolean hasFirstApi() throws IOException {
        if (hasFirstApi instanceof Boolean known) {
            return known;
        }
        Reply reply = send("GET", "/v1/console/namespaces", Map.of());
        boolean found = !ABSENT.contains(reply.status()) && reply.accepted().status() == 200;
        hasFirstApi = found;
        return found;
    }

    /// Returns whether this is Nacos 3, whose name of the public namespace differs.
    boolean isThirdVersion() throws IOException {
        for (int attempt = 1; ; attempt++) {
            if (isThirdVersion instanceof Boolean known) {
                return known;
            }
            try {
                isThirdVersion = withFailover(
                        () -> !text(state(http.current()), "version").matches("[12]\\..*"));
            } catch (IOException e) {
                if (attempt >= http.addresses().size()) {
                    throw e;
                }
            }
        }
    }

    private JsonNode state(URI server) throws IOException {
        return newest(server, "/v3/admin/core/state", "/v1/console/server/state");
    }

    private JsonNode newest(URI server, String third, String older) throws IOException {
        Reply reply = send(server, "GET", third, Map.of(), Map.of());
        return ABSENT.contains(reply.status())
                ? send(server, "GET", older, Map.of(), Map.of()).json()
                : field(reply.json(), "data");
    }

    /// Returns whether the server is a member of Althing. The request needs no login.
    boolean isAlthing() throws IOException {
        Reply reply = exchange(http.current(), "GET", "/v1/ns/operator/metrics", Map.of(), Map.of());
        return !ABSENT.contains(reply.status()) && text(reply.json(), "server").equals("althing");
    }

    /// Reports the version of each server, and those of its clients.
    void check(Findings findings) throws IOException {
        for (URI server : http.addresses()) {
            String version = text(state(server), "version");
            findings.add(Level.NOTE, "Nacos has the version " + version);
            if (version.startsWith("1.")) {
                findings.add(Level.NOTE, "Nacos 1 does not show the versions of its clients");
            } else if (newest(server, "/v3/admin/core/loader/current", "/v2/core/loader/current")
                    instanceof ObjectNode connections) {
                for (JsonNode each : connections.valueStream().toList()) {
                    JsonNode client = field(each, "metaInfo");
                    if (!text(field(client, "labels"), "source").equals("cluster")) {
                        findings.add(Level.NOTE, "clients use " + text(client, "version"), text(client, "clientIp"));
                    }
                }
            }
        }
        findings.add(Level.NOTE, "Nacos shows only clients that use gRPC; Java clients must be 1.4 or later");
    }

    /// Reads the path `first` of version 1, or `third` of version 3. Returns JSON's null if the
    /// resource is missing, which some versions report with the status 400 or 500.
    private JsonNode get(String first, String third, Map<String, String> parameters) throws IOException {
        Reply reply =
                hasFirstApi() ? send("GET", "/v1" + first, parameters) : send("GET", "/v3/admin" + third, parameters);
        if (reply.status() == 404
                || reply.status() != 200 && reply.body().matches("(?si).*(is not found|not exist|has no instance).*")) {
            return NullNode.instance;
        }
        return hasFirstApi() ? reply.json() : field(reply.json(), "data");
    }

    public List<Namespace> namespaces() throws IOException {
        JsonNode all = send("GET", hasFirstApi() ? "/v1/console/namespaces" : "/v3/admin/core/namespace/list", Map.of())
                .json();
        List<Namespace> namespaces = new ArrayList<>();
        for (JsonNode each : list(field(all, "data"), "namespaces")) {
            String id = id(text(each, "namespace"));
            // Up to Nacos 2.1.0, the list lacks the descriptions, so they are requested separately.
            boolean isComplete =
                    !hasFirstApi() || id.isEmpty() || JsonTrees.asObject(each).has("namespaceDesc");
            var details = isComplete ? each : get("/console/namespaces", "", Map.of("show", "all", "namespaceId", id));
            namespaces.add(new Namespace(id, text(each, "namespaceShowName"), text(details, "namespaceDesc")));
        }
        return namespaces;
    }

    private static Map<String, String> names(boolean isFirst, FileKey key) {
        return new TreeMap<>(Map.ofEntries(
                Map.entry(isFirst ? "tenant" : "namespaceId", key.tenant()),
                Map.entry(isFirst ? "group" : "groupName", key.group()),
                Map.entry("dataId", key.dataId())));
    }

    /// Lists the files of a namespace, or of all namespaces for `*`.
    List<FileKey> files(String namespace) throws IOException {
        boolean isFirst = hasFirstApi();
        Map<String, String> query = names(isFirst, new FileKey(namespace, "", ""));
        List<FileKey> all = new ArrayList<>();
        for (int number = 1; ; number++) {
            query.putAll(Map.ofEntries(
                    Map.entry("search", namespace.equals("*") ? "blur" : "accurate"),
                    Map.entry("pageNo", "" + number),
                    Map.entry("pageSize", "" + PAGE_FILES)));
            JsonNode page = get("/cs/configs", "/cs/config/list", query);
            List<JsonNode> items = list(field(page, "pageItems"), "files");
            items.forEach(each -> all.add(new FileKey(
                    namespace.equals("*") ? id(text(each, isFirst ? "tenant" : "namespaceId")) : namespace,
                    text(each, isFirst ? "group" : "groupName"),
                    text(each, "dataId"))));
            if (items.size() < PAGE_FILES || all.size() >= JsonServer.number(page, "totalCount", 0)) {
                return all;
            }
        }
    }

    Optional<NacosArchive.Entry> file(FileKey key) throws IOException {
        Map<String, String> query = names(hasFirstApi(), key);
        query.put("show", "all");
        return Optional.of(get("/cs/configs", "/cs/config", query))
                .filter(JsonNode::isObject)
                .map(each -> new NacosArchive.Entry(
                        key.group(),
                        key.dataId(),
                        text(each, "content"),
                        text(each, "type"),
                        text(each, "appName"),
                        text(each, "desc")));
    }

    /// Publishes or deletes a file or one of its gray releases.
    ///
    /// @param writer the name that Nacos records as the address of the client
    /// @param fields the parameters, and the header `betaIps` if it is needed
    void write(String method, FileKey key, String writer, Map<String, String> fields) throws IOException {
        boolean isThird = isThirdVersion();
        Map<String, String> form = names(!isThird, key);
        form.putAll(fields);
        Map<String, String> headers = new TreeMap<>(Map.of("X-Forwarded-For", writer));
        if (form.remove("betaIps") instanceof String ips) {
            headers.put("betaIps", ips);
        }
        String path = isThird ? "/v3/admin/cs/config" + (form.containsKey("beta") ? "/beta" : "") : "/v1/cs/configs";
        withFailover(() -> {
            Reply reply = send(http.current(), method, path, form, headers);
            if (reply.status() == 500 && UNSTORABLE.matcher(reply.body()).find()) {
                throw new JsonServer.Refused(
                        400, "Nacos' tables cannot hold one of its characters, such as an emoji, or a long field");
            }
            return reply.accepted();
        });
    }

    /// Sends a form to the cluster as `multipart/form-data`, which does not make its values longer.
    void upload(String method, String path, Map<String, String> form) throws IOException {
        hasFirstApi();
        String boundary = "--" + UUID.randomUUID();
        var body = new StringBuilder();
        form.forEach((name, value) -> body.append(
                boundary + "\r\nContent-Disposition: form-data; name=\"" + name + "\"\r\n\r\n" + value + "\r\n"));
        http.send(
                        http.current(),
                        method,
                        contextPath + path,
                        (body + boundary + "--\r\n").getBytes(StandardCharsets.UTF_8),
                        Map.of("Content-Type", "multipart/form-data; boundary=" + boundary.substring(2)))
                .accepted();
    }

    private Map<String, String> parameters(Service service, Map<String, String> more) throws IOException {
        Map<String, String> all = new TreeMap<>(more);
        all.putAll(Map.ofEntries(
                Map.entry("namespaceId", service.namespace()),
                Map.entry("groupName", service.group()),
                Map.entry("serviceName", hasFirstApi() ? service.group() + "@@" + service.name() : service.name())));
        return all;
    }

    /// Returns the services of a namespace, each with the number of its instances.
    public Map<Service, Integer> services(String namespace) throws IOException {
        Map<String, String> query = new TreeMap<>(ONE_PAGE);
        query.putAll(Map.of("namespaceId", namespace, "withInstances", "false"));
        Map<Service, Integer> counts = new LinkedHashMap<>();
        try {
            JsonNode page = get("/ns/catalog/services", "/ns/service/list", query);
            for (JsonNode each : list(field(page, hasFirstApi() ? "serviceList" : "pageItems"), "services")) {
                counts.merge(
                        new Service(namespace, text(each, "groupName"), text(each, "name")),
                        JsonServer.number(each, "ipCount", Integer.MAX_VALUE),
                        Math::max);
            }
        } catch (JsonServer.Refused e) {
            // A client of the cluster can use a namespace whose name Nacos rejects. That must not stop all other
            // services.
            if (e.status() != 400 || namespace.matches("[\\w-]{0,64}")) {
                throw e;
            }
        }
        return counts;
    }

    public JsonNode details(Service service) throws IOException {
        return get("/ns/service", "/ns/service", parameters(service, Map.of()));
    }

    /// Returns the names of the clusters in the [#details] of a service.
    public static Collection<String> clusters(JsonNode details) {
        return field(details, "clusters") instanceof ArrayNode all
                ? all.valueStream().map(each -> text(each, "name")).toList()
                : texts(field(details, "clusterMap")).keySet();
    }

    /// Returns the instances in some clusters of a service, including those that are disabled.
    public List<JsonNode> instances(Service service, Collection<String> clusters) throws IOException {
        List<JsonNode> all = new ArrayList<>();
        for (String cluster : clusters) {
            Map<String, String> query = parameters(service, ONE_PAGE);
            query.put("clusterName", cluster);
            JsonNode page = get("/ns/catalog/instances", "/ns/instance/list", query);
            if (!page.isNull()) {
                all.addAll(list(hasFirstApi() ? field(page, "list") : page, "instances"));
            }
        }
        return all;
    }

    /// Registers an instance with `POST`, or removes it with `DELETE`.
    public void change(String method, Service service, Map<String, String> fields) throws IOException {
        send(method, hasFirstApi() ? "/v1/ns/instance" : "/v3/client/ns/instance", parameters(service, fields))
                .accepted();
    }

    /// Sends a heartbeat, and returns whether Nacos knows the instance.
    public boolean beat(Service service, Map<String, String> address) throws IOException {
        Map<String, String> fields = parameters(service, address);
        fields.putAll(Map.of("heartBeat", "true", "ephemeral", "true"));
        Reply reply = hasFirstApi()
                ? send("PUT", "/v1/ns/instance/beat", fields)
                : send("POST", "/v3/client/ns/instance", fields);
        return reply.status() == 200 && text(reply.json(), "code").equals(hasFirstApi() ? "10200" : "0");
    }

    @Override
    public void close() {
        http.close();
    }
}
