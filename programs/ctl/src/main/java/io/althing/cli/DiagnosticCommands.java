package io.althing.cli;

import io.althing.cli.command.Subcommand;
import io.althing.cli.diagnostics.DoctorCommand;
import io.althing.cli.diagnostics.KubeconfigCommand;
import io.althing.cli.diagnostics.ProtocolsCommand;
import io.althing.cli.diagnostics.SlowCommand;
import io.althing.cli.diagnostics.TopCommand;
import io.althing.cli.diagnostics.check.CheckCommands;
import io.althing.cli.usage.LoadCommand;
import io.althing.cli.usage.MapCommand;
import io.althing.cli.usage.SpaceCommand;
import io.althing.cli.usage.UseCommand;
import java.util.List;

/// Lists the commands that inspect a cluster and its members, such as `doctor` and `top`.
final class DiagnosticCommands {
    private static final String INCOMPLETE = "Exit code: 3 if the clients of a member are missing from the view.";

    private DiagnosticCommands() {}

    static List<Subcommand> all() {
        return List.of(
                Subcommand.of(
                        "doctor",
                        () -> new DoctorCommand(),
                        "Check every member, and show problems and what to do about them.",
                        "Exit code: 0 without problems, 3 with warnings or unknown checks, 1 with errors."),
                Subcommand.of(
                        "top",
                        () -> new TopCommand(),
                        "Show members, throughput, latency and queues live, until Ctrl-C.",
                        "Rates and latencies cover the time since the previous update."),
                Subcommand.of(
                        "load",
                        () -> new LoadCommand(),
                        "Show the hottest names, the busiest clients, slow requests and errors of all protocols.",
                        INCOMPLETE),
                Subcommand.of(
                        "use",
                        () -> new UseCommand(),
                        "Show who reads, writes, follows or holds a key, service, configuration, topic or lock.",
                        INCOMPLETE),
                Subcommand.of(
                        "map",
                        () -> new MapCommand(),
                        "Show which services, configuration, topics, locks and databases each application uses.",
                        INCOMPLETE),
                Subcommand.of("space", () -> new SpaceCommand(), "Show the bytes of each kind of key by prefix."),
                Subcommand.of(
                        "protocols",
                        () -> new ProtocolsCommand(),
                        "Show each protocol with its addresses, connections, requests and errors, over all members.",
                        "Errors are requests that the cluster could not serve, since the members started."),
                Subcommand.of(
                        "slow",
                        () -> new SlowCommand(),
                        "Show slow requests, the newest last: their key, their user, and how the time of a"
                                + " write was spent. Each member lists its latest 256 since it started."
                                + " --warning-unary-request-duration defines slow."),
                Subcommand.of(
                        "kubeconfig",
                        () -> new KubeconfigCommand(),
                        "Print a file with which kubectl and Helm reach the cluster.",
                        "While authentication is on, it has a token of the user: keep it secret."),
                Subcommand.of("check", () -> CheckCommands.of(), "Load tests: perf."));
    }
}
