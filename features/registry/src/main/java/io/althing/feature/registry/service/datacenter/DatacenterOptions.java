package io.althing.feature.registry.service.datacenter;

import io.althing.client.rpc.ClientSettings;
import io.althing.feature.registry.state.datacenter.DatacentersModule;
import io.althing.platform.Datacenters;
import io.althing.platform.settings.PathSetting;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/// The settings for data centres: the name of this cluster's data centre, and the clusters that it
/// follows. The message of an [IllegalArgumentException] from the parsers continues a sentence that
/// begins with the name of the flag.
///
/// @param followed the followed data centres, ordered by name
record DatacenterOptions(String name, List<FollowedDatacenter> followed) {
    private static final int PORT = 2379;
    private static final int CONSUL_PORT = 8500;
    private static final String NAME_PATTERN = "[a-z0-9_-]{1,63}";
    private static final String NAME_RULE = "1 to 63 lower-case letters, digits, hyphens and underscores";
    private static final Set<String> KEYS =
            Set.of("endpoints", "user", "password", "ca-file", "cert-file", "key-file", "consul-url");

    DatacenterOptions {
        followed = List.copyOf(followed);
    }

    /// Returns the part of these settings that protocols need.
    Datacenters forProtocols() {
        var others = new TreeMap<String, Datacenters.Other>();
        followed.forEach(each -> others.put(each.name(), new Datacenters.Other(each.consulUrl(), each.authorities())));
        return new Datacenters(name, others);
    }

    /// Checks the settings against each other.
    ///
    /// @throws IOException if the cluster would follow itself, or would send a password unencrypted
    void check(boolean isPlaintextAllowed) throws IOException {
        for (FollowedDatacenter each : followed) {
            if (each.name().equals(name)) {
                throw new IOException("--follow-datacenters has " + name
                        + ", the name of this cluster: give each cluster a different --datacenter");
            }
            if (each.login() != null && !isPlaintextAllowed) {
                checkEncrypted(each);
            }
        }
    }

    private static void checkEncrypted(FollowedDatacenter datacenter) throws IOException {
        for (URI each : datacenter.endpoints()) {
            if (each.getScheme().equals("http") && !each.getHost().matches("127\\..*|localhost|\\[::1]")) {
                throw new IOException("--follow-datacenters: the password would be sent unencrypted to " + each
                        + ": use https, or give --allow-plaintext on a trusted network");
            }
        }
    }

    static String parseName(String name) {
        if (!name.matches(NAME_PATTERN)) {
            throw new IllegalArgumentException("must be " + NAME_RULE + ", not \"" + name + "\"");
        }
        return name;
    }

    static List<FollowedDatacenter> parseFollowed(String value) {
        if (value.isEmpty()) {
            return List.of();
        }
        var byName = value.contains("=") ? ofUrls(value) : ofFile(PathSetting.parse(value));
        for (String name : byName.keySet()) {
            if (!name.matches(NAME_PATTERN)) {
                throw new IllegalArgumentException("has \"" + name + "\"; the name of a data centre is " + NAME_RULE);
            }
        }
        if (byName.size() > DatacentersModule.DATACENTERS_MAX) {
            throw new IllegalArgumentException("has " + byName.size() + " data centres; at most "
                    + DatacentersModule.DATACENTERS_MAX + " can be followed");
        }
        return List.copyOf(byName.values());
    }

    private static Map<String, FollowedDatacenter> ofUrls(String value) {
        var endpoints = new TreeMap<String, List<URI>>();
        for (String part : value.split(",", -1)) {
            int equals = part.indexOf('=');
            if (equals <= 0) {
                throw new IllegalArgumentException("has \"" + part + "\" where name=url is expected");
            }
            String name = part.substring(0, equals).strip();
            endpoints
                    .computeIfAbsent(name, _ -> new ArrayList<>())
                    .add(endpoint(name, part.substring(equals + 1).strip(), PORT));
        }
        var byName = new TreeMap<String, FollowedDatacenter>();
        endpoints.forEach(
                (name, each) -> byName.put(name, new FollowedDatacenter(name, each, null, null, null, null, null)));
        return byName;
    }

    private static Map<String, FollowedDatacenter> ofFile(Path file) {
        if (!Files.isRegularFile(file)) {
            throw new IllegalArgumentException("must be name=url,name=url or a file, and there is no file " + file);
        }
        if (!(yaml(file) instanceof Map<?, ?> entries)) {
            throw new IllegalArgumentException(file + " must have a section for each data centre");
        }
        var byName = new TreeMap<String, FollowedDatacenter>();
        entries.forEach((key, value) -> {
            String name = String.valueOf(key);
            byName.put(name, new Section(file + ": " + name, value).read(name));
        });
        return byName;
    }

    /// Parses a YAML file. The parser's own error message is not shown, because it quotes the file,
    /// which contains passwords.
    private static @Nullable Object yaml(Path file) {
        try {
            return new Load(LoadSettings.builder().build()).loadFromString(Files.readString(file));
        } catch (IOException e) {
            throw new IllegalArgumentException(file + " cannot be read: " + e, e);
        } catch (YamlEngineException e) {
            String place = e instanceof MarkedYamlEngineException marked
                    ? marked.getProblemMark()
                            .map(mark -> " in line " + (mark.getLine() + 1))
                            .orElse("")
                    : "";
            throw new IllegalArgumentException(file + " is not valid YAML" + place, e);
        }
    }

    private static URI endpoint(String place, String text, int defaultPort) {
        try {
            URI uri = URI.create(text.contains("://") ? text : "http://" + text);
            boolean isHttp = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
            if (isHttp
                    && uri.getHost() != null
                    && uri.getUserInfo() == null
                    && uri.getPath().matches("/?")) {
                int port = uri.getPort() < 0 ? defaultPort : uri.getPort();
                return URI.create(uri.getScheme() + "://" + uri.getHost() + ":" + port);
            }
        } catch (IllegalArgumentException _) {
            // The address is malformed. The exception below reports that.
        }
        throw new IllegalArgumentException(place + " has \"" + text.replaceFirst("//.*@", "//…@")
                + "\" where host:port, http://host:port or https://host:port is expected");
    }

    /// The section for one data centre in the YAML file.
    private record Section(String place, @Nullable Object value) {
        FollowedDatacenter read(String name) {
            if (!(value instanceof Map<?, ?> entries)) {
                throw new IllegalArgumentException(place + " must have settings such as `endpoints`");
            }
            var unknown = new TreeSet<String>();
            entries.keySet().forEach(key -> unknown.add(String.valueOf(key)));
            unknown.removeAll(KEYS);
            if (!unknown.isEmpty()) {
                throw new IllegalArgumentException(place + " has the unknown setting " + unknown.first()
                        + "; there are " + String.join(", ", new TreeSet<>(KEYS)));
            }
            List<URI> endpoints = new ArrayList<>();
            for (Object each : entries.get("endpoints") instanceof List<?> list ? list : List.of(text("endpoints"))) {
                endpoints.add(endpoint(place, String.valueOf(each), PORT));
            }
            String user = text("user");
            if (user.isEmpty() != text("password").isEmpty()
                    || (file("cert-file") == null) != (file("key-file") == null)) {
                throw new IllegalArgumentException(place
                        + ": user and password belong together, and so do cert-file and" + " key-file: give both");
            }
            String consulUrl = text("consul-url");
            return new FollowedDatacenter(
                    name,
                    endpoints,
                    user.isEmpty() ? null : new ClientSettings.Login(user, text("password")),
                    file("ca-file"),
                    file("cert-file"),
                    file("key-file"),
                    consulUrl.isEmpty() ? null : endpoint(place, consulUrl, CONSUL_PORT));
        }

        private String text(String key) {
            Object text = value instanceof Map<?, ?> entries ? entries.get(key) : null;
            return text == null ? "" : text.toString().strip();
        }

        private @Nullable Path file(String key) {
            String file = text(key);
            if (!file.isEmpty() && !Files.isReadable(PathSetting.parse(file))) {
                throw new IllegalArgumentException(place + ": cannot read the " + key + " " + file);
            }
            return file.isEmpty() ? null : Path.of(file);
        }
    }
}
