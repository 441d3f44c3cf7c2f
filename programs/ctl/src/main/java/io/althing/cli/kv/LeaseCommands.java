package io.althing.cli.kv;

import io.althing.cli.command.Argument;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.command.LeaseId;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.usage.UseWarning;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import io.althing.client.lease.Lease;
import io.althing.client.lease.LeaseState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/// The `lease` commands. A lease has a time to live, and the keys attached to it are deleted when
/// it ends.
public final class LeaseCommands {
    private LeaseCommands() {}

    /// Returns the command with its subcommands.
    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of(
                        "grant",
                        GrantCommand::new,
                        "Create a lease. When it ends, the keys attached to it are deleted."),
                Subcommand.of("list", ListCommand::new, "Show all leases."),
                Subcommand.of("show", ShowCommand::new, "Show the remaining time of a lease, and its keys."),
                Subcommand.of(
                        "keep-alive",
                        KeepAliveCommand::new,
                        "Renew a lease until Ctrl-C. Afterwards it lasts for its time to live. Exit code 1 if it has"
                                + " ended."),
                Subcommand.of("revoke", RevokeCommand::new, "End a lease now, and delete its keys."));
    }

    private static final class GrantCommand extends CtlCommand {
        private final Argument<Long> seconds = parameter("SECONDS", "time to live, from 1 on", long.class);

        @Override
        public Integer call() {
            CommandFailure.requireAtLeast(1, "SECONDS", seconds.get());
            try (Althing althing = commonOptions.connect()) {
                Lease lease = althing.leases()
                        .grant(Duration.ofSeconds(seconds.get()))
                        .await();
                String id = LeaseId.show(lease.id());
                commonOptions.print(
                        id, Json.of("lease", id).with("ttlSeconds", lease.ttl().toSeconds()));
            }
            return 0;
        }
    }

    private static final class ShowCommand extends CtlCommand {
        private final Argument<String> id = parameter("ID");

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.alias("timetolive");
        }

        @Override
        public Integer call() {
            long lease = LeaseId.read(id.get());
            try (Althing althing = commonOptions.connect()) {
                LeaseState state = althing.leases()
                        .find(lease)
                        .await()
                        .orElseThrow(() -> CommandFailure.failed(
                                "there is no lease " + LeaseId.show(lease) + ", or it has ended"));
                if (commonOptions.isStructured()) {
                    commonOptions.print(json(state));
                } else {
                    show(state);
                }
            }
            return 0;
        }

        private void show(LeaseState state) {
            List<Bytes> keys = state.keys();
            commonOptions.print("lease " + LeaseId.show(state.id()) + " ends in "
                    + state.remaining().toSeconds() + " of " + state.ttl().toSeconds() + " s; keys: " + keys.size());
            keys.forEach(each -> commonOptions.print(EscapedText.escaped(each)));
        }

        private static Json json(LeaseState state) {
            return Json.of("lease", LeaseId.show(state.id()))
                    .with("remainingSeconds", state.remaining().toSeconds())
                    .with("ttlSeconds", state.ttl().toSeconds())
                    .with(
                            "keys",
                            state.keys().stream()
                                    .map(key -> Json.of("key", key))
                                    .toList());
        }
    }

    private static final class RevokeCommand extends CtlCommand {
        private final Argument<String> id = parameter("ID");

        @Override
        public Integer call() {
            long lease = LeaseId.read(id.get());
            try (Althing althing = commonOptions.connect()) {
                UseWarning.printForLease(commonOptions, althing, lease);
                long revision = althing.leases().revoke(lease).await();
                commonOptions.print("ended at revision " + revision, "revision", revision);
            }
            return 0;
        }
    }

    private static final class ListCommand extends ClusterCommand {
        @Override
        protected void execute(Althing althing) {
            for (long each : althing.leases().list().await()) {
                commonOptions.print(LeaseId.show(each), "lease", LeaseId.show(each));
            }
        }
    }

    private static final class KeepAliveCommand extends ClusterCommand {
        private static final int PARTS = 3;

        private final Argument<String> id = parameter("ID");
        private final Argument<Boolean> isOnce = flag("--once", "renew it once");

        @Override
        protected void execute(Althing althing) throws InterruptedException {
            long lease = LeaseId.read(id.get());
            String name = LeaseId.show(lease);
            CountDownLatch never = new CountDownLatch(1);
            Duration pause = Duration.ZERO;
            while (!never.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
                Duration ttl = althing.leases()
                        .renew(lease)
                        .await()
                        .orElseThrow(() -> CommandFailure.failed("lease " + name + " does not exist or has ended"));
                commonOptions.print(
                        "lease " + name + " keepalived with TTL(" + ttl.toSeconds() + ")",
                        Json.of("lease", name).with("ttlSeconds", ttl.toSeconds()));
                if (isOnce.get() || commonOptions.terminal().out().checkError()) {
                    return;
                }
                pause = ttl.dividedBy(PARTS);
            }
        }
    }
}
