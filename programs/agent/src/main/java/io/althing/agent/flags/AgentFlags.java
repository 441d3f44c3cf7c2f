package io.althing.agent.flags;

import io.althing.platform.settings.PathSetting;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The parsed flags of an agent. Reading a flag consumes it, and [#end] rejects the flags that were
/// never read. For invalid input, methods throw an [IllegalArgumentException] whose message names
/// the flag.
public final class AgentFlags {
    private final Map<String, String> flags = new TreeMap<>();

    /// @param switches the names of the flags that take no value
    public AgentFlags(List<String> arguments, Set<String> switches) {
        for (int i = 0; i < arguments.size(); i++) {
            String[] flag = arguments.get(i).split("=", 2);
            if (!flag[0].startsWith("--")) {
                throw new IllegalArgumentException("unexpected argument " + arguments.get(i));
            }
            String name = flag[0].substring(2);
            if (flag.length == 2 && switches.contains(name)) {
                throw new IllegalArgumentException(flag[0] + " takes no value");
            } else if (flag.length == 2) {
                put(name, flag[1]);
            } else if (switches.contains(name)) {
                put(name, "");
            } else if (i + 1 < arguments.size()) {
                i++;
                put(name, arguments.get(i));
            } else {
                throw new IllegalArgumentException(flag[0] + " needs a value");
            }
        }
    }

    private void put(String name, String value) {
        if (flags.put(name, value) instanceof String earlier && !earlier.equals(value)) {
            throw new IllegalArgumentException(
                    "--" + name + " is given twice: give it once, with commas between the items of a list");
        }
    }

    /// Rejects the flag `name` if it is given. Call this method before you read the flag.
    ///
    /// @param cause completes the sentence "It has no effect …"
    public void refuse(String name, String cause) {
        if (isGiven(name)) {
            throw new IllegalArgumentException("--" + name + " has no effect " + cause);
        }
    }

    /// Returns whether a flag is given and has not been read yet.
    public boolean isGiven(String name) {
        return flags.containsKey(name);
    }

    public String value(String name, String otherwise) {
        String value = flags.remove(name);
        return value == null ? otherwise : value;
    }

    /// Returns the value of a flag, converted by a parser.
    ///
    /// @param parser receives the empty string if the flag is absent
    public <T> T parsed(String name, Function<String, T> parser) {
        return parse(name, value(name, ""), parser);
    }

    public boolean isSet(String name) {
        return flags.remove(name) != null;
    }

    public @Nullable Path file(String name) {
        String value = flags.remove(name);
        return value == null ? null : parse(name, value, PathSetting::parse);
    }

    /// Returns the path that a flag names, or the path `otherwise` if the flag is absent.
    public Path path(String name, String otherwise) {
        return parse(name, value(name, otherwise), PathSetting::parse);
    }

    /// Returns the comma-separated paths of a flag; an empty list if the flag is absent.
    public List<Path> paths(String name) {
        return words(name).stream()
                .map(each -> parse(name, each, PathSetting::parse))
                .toList();
    }

    private static <T> T parse(String name, String value, Function<String, T> parser) {
        try {
            return parser.apply(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--" + name + " " + e.getMessage(), e);
        }
    }

    /// Returns the comma-separated values of a flag; an empty list if the flag is absent.
    public List<String> words(String name) {
        String list = value(name, "");
        return list.isEmpty() ? List.of() : List.of(list.split(","));
    }

    /// Returns the URLs of `--server`, which is required.
    public List<URI> servers(String example) {
        List<String> urls = words("server");
        if (urls.isEmpty()) {
            throw new IllegalArgumentException("--server is missing");
        }
        return urls.stream().map(url -> server(url, example)).toList();
    }

    private static URI server(String url, String example) {
        URI server = URI.create(url.contains("://") ? url : "http://" + url);
        if (server.getHost() == null || !List.of("http", "https").contains(server.getScheme())) {
            throw new IllegalArgumentException("--server " + url + " is not a URL such as " + example);
        }
        return server;
    }

    /// Rejects the flags for TLS if one of the servers would be reached without it.
    public void requireTlsFor(List<URI> servers, String... names) {
        for (URI server : servers) {
            if (!server.getScheme().equals("https")) {
                List.of(names).forEach(name -> refuse(name, "on " + server + ": give https URLs in --server"));
            }
        }
    }

    public void end() {
        if (!flags.isEmpty()) {
            throw new IllegalArgumentException(
                    "unknown flag --" + flags.keySet().iterator().next());
        }
    }
}
