package io.althing.server;

import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolModules;
import io.althing.server.config.EtcdOnlyFlags;
import io.althing.server.config.ProtocolFlags;
import io.althing.server.config.Setting;
import io.althing.server.config.UsageException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// Builds the texts of `serve --help`. The first text has the flags that most clusters need. All
/// flags are in topics, which `serve --help TOPIC` shows.
final class ServeHelp {
    private static final int WIDTH = 80;
    private static final String INDENT = "      ";
    private static final String ALL = "all";

    private static final String FIRST = """
        Usage: althing serve [FLAGS]
        Runs one member. Each flag is also a variable, such as ALTHING_DATA_DIR.

        Start a member:
          --name NAME                  the name of this member
          --data-dir DIR               where it keeps its data
          --init PATH                  dumps or folders that a new cluster loads once
          --config-file FILE           a YAML file with flags, as `ctl init` writes it

        Let clients connect:
          --protocols NAME,...         what is served besides etcd's API, or all
          --listen ADDRESS             such as 0.0.0.0; by default only loopback
          --advertise HOST             the address that clients are told to use

        Form a cluster of several members:
          --members-file FILE          the peer URLs of all members, one on each line
          --create-cluster             create the cluster of that file once, and exit
          --listen-peer-urls URL       where this member listens for the others
          --initial-advertise-peer-urls URL
                                       where the others reach this member

        Protect the data:
          --root-password-file FILE    turn authentication on, with this password
          --cert-file FILE, --key-file FILE
                                       TLS for clients
          --peer-cert-file FILE, --peer-key-file FILE, --peer-trusted-ca-file FILE
                                       TLS between members
          --backup-to DIR|s3://BUCKET  keep continuous backups there

        `althing serve --help TOPIC` shows all flags of a topic, with their defaults:
        """;

    /// A flag of the member belongs to the first topic whose pattern matches its name.
    private enum Topic {
        CLUSTER(
                "create or join a cluster",
                "name|(data|wal)-dir|config-file|init|members-file|create-cluster|initial-cluster.*|discovery-.*"
                        + "|strict-reconfig-check|feature-level-max"),
        ADDRESSES(
                "protocols, ports, proxies and browsers",
                ".*listen.*|.*advertise.*|published-at|protocol.*|trusted-proxy|cors|host-whitelist|enable-grpc-.*"),
        ACCESS(
                "passwords, tokens, single sign-on and the audit log",
                "root-.*|oidc-.*|auth-.*|bcrypt-cost|audit-.*|team-.*"),
        BACKUP("backups, and a standby at a second site", "backup-.*|standby-.*|allow-plaintext"),
        TLS(
                "certificates for clients and members",
                "(client|peer|tls|cipher|self-signed)-.*|auto-tls|.*(cert|key|ca)-file"),
        LIMITS("quotas, sizes, and how much history is kept", ".*quota.*|max-.*|auto-compaction-.*"),
        LOGS("logs, metrics and traces", "log-.*|metrics|.*tracing.*|warning-.*"),
        RECOVERY(
                "detect and repair damage",
                "force-new-cluster|accept-data-loss|skip-command|auto-repair|.*(corrupt|hash)-check.*|feature-gates"),
        TUNING("elections, snapshots and keep-alives", ".*"),
        FEATURES("secrets, health checks, data centres, transactions and messages", ""),
        ETCD("etcd's API, and its flags that have no effect here", "");

        private final String summary;
        private final String pattern;

        Topic(String summary, String pattern) {
            this.summary = summary;
            this.pattern = pattern;
        }

        static Topic of(String flag) {
            return Arrays.stream(values())
                    .filter(each -> flag.matches(each.pattern))
                    .findFirst()
                    .orElseThrow();
        }

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The text of each topic. Those of the protocols follow those of the member.
    private final Map<String, StringBuilder> texts = new LinkedHashMap<>();

    private ServeHelp() {
        for (Topic topic : Topic.values()) {
            texts.put(topic.word(), new StringBuilder(topic.word() + ": " + topic.summary + "\n"));
        }
        for (Setting setting : Setting.values()) {
            add(Topic.of(setting.flag).word(), setting.flag, setting.defaultValue, setting.help);
        }
        for (ProtocolFlags.Flag flag : ProtocolFlags.all()) {
            add(
                    topicOf(flag),
                    flag.name(),
                    flag.setting().defaultValue(),
                    flag.setting().description());
        }
        String ignored = EtcdOnlyFlags.all().stream()
                .filter(flag -> flag.refusal().isEmpty())
                .map(flag -> "--" + flag.name())
                .collect(Collectors.joining(" "));
        text(Topic.ETCD.word())
                .append("  Accepted without effect, with or without the prefix experimental-:\n")
                .append(wrapped(INDENT, ignored));
    }

    /// Returns the help that these arguments of `serve` ask for. They contain `--help` or `-h`.
    ///
    /// @throws UsageException if the word after that flag is no topic
    static String of(List<String> arguments) throws UsageException {
        int next = Math.max(arguments.indexOf("--help"), arguments.indexOf("-h")) + 1;
        var help = new ServeHelp();
        if (next == arguments.size() || arguments.get(next).startsWith("-")) {
            return help.first();
        }
        String topic = arguments.get(next);
        if (topic.equals(ALL)) {
            return String.join("\n", help.texts.values());
        }
        if (!help.texts.containsKey(topic)) {
            throw new UsageException("the help has no topic " + topic + "; choose one of "
                    + String.join(", ", help.texts.keySet()) + " or " + ALL);
        }
        return help.text(topic).toString();
    }

    /// The native API has the flags of all features. Some of these belong to the topic of a protocol.
    private static String topicOf(ProtocolFlags.Flag flag) {
        if (!flag.module().isBuiltIn() || Setting.isOfEtcd(flag.name())) {
            return flag.module().name();
        }
        return ProtocolModules.installed().stream()
                .map(ProtocolModule::name)
                .filter(protocol -> flag.name().startsWith(protocol + "-"))
                .findFirst()
                .orElse((Topic.of(flag.name()) == Topic.ACCESS ? Topic.ACCESS : Topic.FEATURES).word());
    }

    private String first() {
        StringBuilder out = new StringBuilder(FIRST);
        List<String> protocols = new ArrayList<>(texts.keySet());
        for (Topic topic : Topic.values()) {
            out.append("  %-11s %s\n".formatted(topic.word(), topic.summary));
            protocols.remove(topic.word());
        }
        out.append(wrapped("  ", String.join(", ", protocols)));
        return out + "  %-11s %s\n  %-11s %s\n".formatted("", "the flags of one protocol", ALL, "all flags");
    }

    private StringBuilder text(String topic) {
        return texts.computeIfAbsent(topic, _ -> new StringBuilder(topic + ": the flags of this protocol\n"));
    }

    private void add(String topic, String flag, String defaultValue, String description) {
        text(topic)
                .append("  --" + flag + (defaultValue.isEmpty() ? "" : "  (default: " + defaultValue + ")") + "\n")
                .append(wrapped(INDENT, description));
    }

    private static String wrapped(String indent, String text) {
        List<String> lines = new ArrayList<>();
        for (String word : text.split(" ")) {
            boolean fits = !lines.isEmpty() && lines.getLast().length() + 1 + word.length() <= WIDTH;
            lines.add(fits ? lines.removeLast() + " " + word : indent + word);
        }
        return String.join("\n", lines) + "\n";
    }
}
