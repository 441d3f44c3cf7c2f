package io.althing.cli.migrate.compose;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;

/// A service as the original file defines it, with merged keys, variables, and what it inherits by
/// `extends` from the same file. Later edits of the file do not change it.
final class ComposeService {
    private static final Pattern SETTINGS_FILE = Pattern.compile(".*\\.(conf|cfg|properties|ya?ml|json|hcl)");

    private final String name;
    private final ComposeFile file;
    /// The service's own keys, and then those of each service that it extends.
    private final List<Map<String, Node>> layers = new ArrayList<>();

    private final Set<String> extended = new LinkedHashSet<>();
    private boolean extendsOtherFile;
    private @Nullable String settings;

    ComposeService(String name, ComposeFile file) {
        this.name = name;
        this.file = file;
        String next = name;
        do {
            Map<String, Node> keys = Nodes.entries(file.definition(next).orElse(null));
            layers.add(keys);
            Node base = keys.get("extends");
            extendsOtherFile = Nodes.entries(base).containsKey("file");
            next = text(base instanceof MappingNode ? Nodes.entries(base).get("service") : base);
        } while (!extendsOtherFile && !next.isEmpty() && extended.add(next));
    }

    String name() {
        return name;
    }

    Set<String> extended() {
        return extended;
    }

    boolean extendsOtherFile() {
        return extendsOtherFile;
    }

    /// Returns the value of a key that the service does not inherit by `extends`.
    @Nullable
    Node own(String key) {
        return layers.getFirst().get(key);
    }

    @Nullable
    Node get(String key) {
        return all(key).findFirst().orElse(null);
    }

    private Stream<Node> all(String key) {
        return layers.stream().flatMap(layer -> Stream.ofNullable(layer.get(key)));
    }

    private List<Node> items(String key) {
        return all(key).flatMap(each -> Nodes.items(each).stream()).toList();
    }

    /// Returns the text of a scalar, with its variables substituted.
    String text(@Nullable Node node) {
        return file.variables().substitute(Nodes.text(node));
    }

    List<String> texts(String key) {
        return items(key).stream().map(this::text).toList();
    }

    /// Reads a value that is either a list of names or a mapping from names to their options.
    Map<String, Map<String, Node>> named(@Nullable Node node) {
        Map<String, Map<String, Node>> found = new LinkedHashMap<>();
        if (node instanceof MappingNode) {
            Nodes.entries(node).forEach((key, options) -> found.put(key, Nodes.entries(options)));
        } else {
            Nodes.items(node).forEach(each -> found.put(text(each), Map.of()));
        }
        return found;
    }

    Map<String, Map<String, Node>> dependencies() {
        Map<String, Map<String, Node>> found = new LinkedHashMap<>();
        all("depends_on").forEach(each -> named(each).forEach(found::putIfAbsent));
        return found;
    }

    /// Returns `network_mode`, which is empty for a service on the networks of the project.
    String networkMode() {
        return text(get("network_mode"));
    }

    /// Returns the networks that the service joins, each with its options.
    Map<String, Map<String, Node>> networks() {
        Map<String, Map<String, Node>> found = new LinkedHashMap<>();
        all("networks").forEach(each -> named(each).forEach(found::putIfAbsent));
        return found.isEmpty() && networkMode().isEmpty() ? Map.of("default", Map.of()) : found;
    }

    List<Port> ports(String key) {
        return items(key).stream().map(each -> Port.of(each, file.variables())).toList();
    }

    /// Returns whether the service publishes or exposes a port of its container.
    boolean declares(int port) {
        return Stream.concat(ports("ports").stream(), ports("expose").stream()).anyMatch(each -> each.reaches(port));
    }

    /// Returns the image that the service runs or, if it is built, the image that it extends. The
    /// name has no registry, owner or digest, as in `nacos-server:v2.1.0`.
    String image() {
        String from = dockerfile().from();
        String image = from.isEmpty() || from.contains("$") ? text(get("image")) : from;
        return image.substring(image.lastIndexOf('/') + 1).replaceFirst("@.*", "");
    }

    Dockerfile dockerfile() {
        Node build = get("build");
        if (build == null) {
            return Dockerfile.NONE;
        }
        Map<String, Node> fields = Nodes.entries(build);
        Path context = resolve(text(build instanceof MappingNode ? fields.get("context") : build));
        String named = text(fields.get("dockerfile"));
        Path path = context.resolve(named.isEmpty() ? "Dockerfile" : named);
        // Docker also accepts the name in lower case.
        String content = ProjectFiles.textOf(Files.exists(path) ? path : context.resolve("dockerfile"));
        return Dockerfile.parse(
                fields.containsKey("dockerfile_inline") ? text(fields.get("dockerfile_inline")) : content, context);
    }

    private Path resolve(String path) {
        String expanded = path.startsWith("~/") ? file.variables().get("HOME") + path.substring(1) : path;
        return file.folder().resolve(expanded).normalize();
    }

    /// Returns the entry point and the command, as one line.
    String commandLine() {
        List<String> words = new ArrayList<>();
        Stream.of("entrypoint", "command").forEach(key -> Nodes.items(get(key)).forEach(each -> words.add(text(each))));
        return String.join(" ", words.isEmpty() ? dockerfile().command() : words);
    }

    /// Returns the volumes of the service, and the files that its Dockerfile copies.
    List<Mount> mounts() {
        List<Mount> mounts = new ArrayList<>(dockerfile().copies());
        for (Node each : items("volumes")) {
            Map<String, Node> fields = Nodes.entries(each);
            List<String> parts = each instanceof MappingNode
                    ? List.of(text(fields.get("source")), text(fields.get("target")))
                    : List.of(text(each).split(":", -1));
            if (parts.size() > 1 && !parts.getFirst().isEmpty()) {
                String source = parts.getFirst();
                boolean isPath =
                        source.matches("[./~].*") || text(fields.get("type")).equals("bind");
                mounts.add(new Mount(source, isPath ? resolve(source) : null, parts.get(1)));
            }
        }
        return mounts;
    }

    /// Returns the mounted and copied files that hold settings.
    List<Path> settingsFiles() {
        return mounts().stream()
                .filter(mount -> !mount.target().matches(".*/(logs?|data|store)(/.*)?"))
                .flatMap(mount -> mount.files().stream())
                .filter(path -> SETTINGS_FILE.matcher(path.toString()).matches())
                .distinct()
                .toList();
    }

    /// Returns the command line, the environment and the files of settings as one text without
    /// comments. Earlier lines take precedence, as they do in the replaced systems.
    String settings() {
        if (settings == null) {
            List<String> lines = new ArrayList<>(List.of(commandLine()));
            all("environment").forEach(each -> lines.addAll(assignments(each)));
            for (Node each : items("env_file")) {
                Path path = resolve(
                        text(each instanceof MappingNode ? Nodes.entries(each).get("path") : each));
                file.variables().ofFile(path).forEach((key, value) -> lines.add(key + "=" + value));
            }
            settingsFiles()
                    .forEach(path ->
                            lines.addAll(ProjectFiles.textOf(path).lines().toList()));
            settings = lines.stream()
                    .filter(line -> !line.stripLeading().startsWith("#"))
                    .collect(Collectors.joining("\n"));
        }
        return settings;
    }

    private List<String> assignments(Node environment) {
        List<String> lines = new ArrayList<>();
        Nodes.entries(environment).forEach((key, value) -> lines.add(key + "=" + text(value)));
        if (!(environment instanceof MappingNode)) {
            Nodes.items(environment).forEach(each -> lines.add(text(each)));
        }
        return lines;
    }

    /// Returns the first value of a setting, whether it is a flag, a variable or a line of a file.
    ///
    /// @param names a regular expression for the names of the setting
    Optional<String> setting(String names) {
        Matcher found = Pattern.compile("(?m)(?:^|[\\s\"'])(?:-D|--?)?(?:" + names
                        + ")\"?(?:[ \\t]*[=:]|[ \\t])[ \\t]*[\"']?([^\\s\"'$=:][^\\s\"']*)")
                .matcher(settings());
        return found.find() ? Optional.of(found.group(1)) : Optional.empty();
    }

    /// Returns the port that a setting names, or `usual`.
    int port(String names, int usual) {
        return setting(names)
                .filter(value -> value.matches("\\d{1,5}"))
                .map(Integer::parseInt)
                .orElse(usual);
    }

    /// Returns whether the settings or `extra_hosts` have an address.
    boolean mentions(String address) {
        StringBuilder text = new StringBuilder(settings());
        texts("extra_hosts").forEach(each -> text.append(' ').append(each));
        texts("dns").forEach(each -> text.append(' ').append(each));
        Nodes.entries(get("extra_hosts"))
                .values()
                .forEach(each -> text.append(' ').append(text(each)));
        return Pattern.compile("(?<![\\d.])" + Pattern.quote(address) + "(?!\\d)")
                .matcher(text)
                .find();
    }
}
