package io.althing.agent.drift;

import io.althing.agent.flags.AgentFlags;
import io.althing.client.AlthingOptions;
import io.althing.client.Tls;
import io.althing.stacks.engine.StackOptions;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The settings of an agent that checks a stack for drift.
///
/// @param login `USER:PASSWORD`, or empty to connect without logging in
public record DriftOptions(
        String name,
        StackOptions stack,
        List<URI> servers,
        Policy policy,
        Duration interval,
        String login,
        boolean allowsPlaintextLogin,
        @Nullable Path authorityFile,
        @Nullable Path certificateFile,
        @Nullable Path keyFile) {
    public static final String USAGE = """
        usage: althing agent --stack DIR --server URL,... [flags]

          --stack DIR            the folder with the .tf files; their providers run as the user of the agent
          --server URL,...       the client URLs of members, for example http://10.0.0.1:2379. Log in with
                                 USER:PASSWORD in $ALTHING_AGENT_TOKEN
          --name NAME            the name of the state; by default that of the folder
          --on-drift POLICY      report, approve (apply a plan after its approval), or converge; default: report
          --interval-seconds N   between two checks; default: 60
          --plugin-dir DIR,...   folders with providers, besides those that `tofu init` has installed
          --var-file FILE,...    values of variables, besides terraform.tfvars and $TF_VAR_NAME
          --cacert FILE          the certificate authority of the members
          --cert FILE            the agent's certificate, with --key
          --key FILE             the key of that certificate
          --insecure-login       send the password also without TLS
        """;

    private static final int INTERVAL_SECONDS_MAX = 7 * 86_400;

    /// What the agent does when it finds drift: only report it, apply the plan after an approval,
    /// or apply repairs at once.
    public enum Policy {
        REPORT,
        APPROVE,
        CONVERGE
    }

    /// Returns whether the arguments of `althing agent` contain `--stack`, which selects the drift
    /// agent.
    public static boolean isSelected(List<String> arguments) {
        return arguments.stream().anyMatch(each -> each.equals("--stack") || each.startsWith("--stack="));
    }

    /// Parses the command line of the drift agent.
    ///
    /// @throws IllegalArgumentException if the arguments are invalid; the message names the flag
    public static DriftOptions parse(List<String> arguments, Map<String, String> environment) {
        var flags = new AgentFlags(arguments, Set.of("insecure-login"));
        Path folder = flags.path("stack", ".").toAbsolutePath().normalize();
        String seconds = flags.value("interval-seconds", "60");
        if (!seconds.matches("[1-9]\\d{0,6}") || Integer.parseInt(seconds) > INTERVAL_SECONDS_MAX) {
            throw new IllegalArgumentException("--interval-seconds needs a number from 1 to " + INTERVAL_SECONDS_MAX);
        }
        List<URI> servers = flags.servers("http://10.0.0.1:2379");
        flags.requireTlsFor(servers, "cacert", "cert");
        var options = new DriftOptions(
                flags.value("name", String.valueOf(folder.getFileName())),
                StackOptions.in(folder)
                        .withPluginDirs(paths(flags, "plugin-dir"))
                        .withVariables(Map.of(), paths(flags, "var-file")),
                servers,
                policy(flags.value("on-drift", "report")),
                Duration.ofSeconds(Integer.parseInt(seconds)),
                environment.getOrDefault("ALTHING_AGENT_TOKEN", ""),
                flags.isSet("insecure-login"),
                flags.file("cacert"),
                flags.file("cert"),
                flags.file("key"));
        flags.end();
        if (!options.login.isEmpty() && !options.login.contains(":")) {
            throw new IllegalArgumentException("with --stack, ALTHING_AGENT_TOKEN must be USER:PASSWORD");
        }
        if ((options.certificateFile == null) != (options.keyFile == null)) {
            throw new IllegalArgumentException("--cert and --key need each other");
        }
        return options;
    }

    private static List<Path> paths(AgentFlags flags, String name) {
        return flags.paths(name).stream().map(Path::toAbsolutePath).toList();
    }

    private static Policy policy(String word) {
        return switch (word) {
            case "report" -> Policy.REPORT;
            case "approve" -> Policy.APPROVE;
            case "converge" -> Policy.CONVERGE;
            default -> throw new IllegalArgumentException("--on-drift needs report, approve or converge");
        };
    }

    /// Returns the options for the client. The client connects lazily, so the agent can start while
    /// the cluster is unreachable.
    AlthingOptions connection() {
        AlthingOptions options = AlthingOptions.defaults().lazily();
        if (!login.isEmpty()) {
            String[] parts = login.split(":", 2);
            options = options.login(parts[0], parts[1]);
        }
        if (authorityFile != null || certificateFile != null) {
            Tls tls = authorityFile == null ? Tls.system() : Tls.trusting(authorityFile);
            options = options.tls(
                    certificateFile == null || keyFile == null ? tls : tls.withCertificate(certificateFile, keyFile));
        }
        return allowsPlaintextLogin ? options.allowPlaintextLogin() : options;
    }

    /// Returns only the name of the stack, so that the password is never printed.
    @Override
    public String toString() {
        return "stack " + name;
    }
}
