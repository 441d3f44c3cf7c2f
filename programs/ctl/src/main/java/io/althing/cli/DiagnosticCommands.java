package io.althing.cli;

import io.althing.cli.command.Subcommand;
import io.althing.cli.diagnostics.DoctorCommand;
import io.althing.cli.diagnostics.KubeconfigCommand;
import io.althing.cli.diagnostics.ProtocolsCommand;
import io.althing.cli.diagnostics.SlowCommand;
import io.althing.cli.diagnostics.TopCommand;
import io.althing.cli.diagnostics.check.CheckCommands;
import java.util.List;

/// Lists the commands that inspect a cluster and its members, such as `doctor` and `top`.
final class DiagnosticCommands {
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
                        "protocols",
                        () -> new ProtocolsCommand(),
                        "Show each protocol with its addresses, connections, requests and errors, over all members.",
                        "Errors are requests that the cluster could not serve, since the members started."),
                Subcommand.of(
                        "slow",
                        () -> new SlowCommand(),
                        "Show slow requests, the newest last: their key, their user, and how the time of a"
                                + " write was spent. Each member keeps its latest 256 since it started."
                                + " --warning-unary-request-duration defines slow."),
                Subcommand.of(
                        "kubeconfig",
                        () -> new KubeconfigCommand(),
                        "Print a file with which kubectl and Helm reach the cluster.",
                        "While authentication is on, it has a token of the user: keep it secret."),
                Subcommand.of("check", () -> CheckCommands.of(), "Load tests: perf."));
    }
}
