package io.althing.cli.kv;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.command.LeaseId;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import io.althing.client.lease.Lease;
import io.althing.client.lease.LeaseState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/// The `lease` commands. A lease has a time to live, and the keys attached to it are deleted when
/// it ends.
public final class LeaseCommands {
    private LeaseCommands() {}

    /// Returns the command with its subcommands.
    public static CommandLine of(Terminal terminal) {
        return CommandGroup.of(
                new GrantCommand(terminal),
                new ListCommand(terminal),
                new ShowCommand(terminal),
                new KeepAliveCommand(terminal),
                new RevokeCommand(terminal));
    }

    private static final class GrantCommand implements Callable<Integer>, HasArguments {
        private final CommonOptions commonOptions;
        private long seconds;

        GrantCommand(Terminal terminal) {
            this.commonOptions = new CommonOptions(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            arguments.name("grant", "Create a lease. When it ends, the keys attached to it are deleted.");
            commonOptions.declare(arguments);
            arguments.parameter("SECONDS", "time to live, from 1 on", long.class, value -> seconds = value);
        }

        @Override
        public Integer call() {
            if (seconds < 1) {
                throw CommandFailure.misused("SECONDS must be at least 1, not " + seconds);
            }
            try (Althing althing = commonOptions.connect()) {
                Lease lease =
                        althing.leases().grant(Duration.ofSeconds(seconds)).await();
                if (commonOptions.isStructured()) {
                    JsonObject out = new JsonObject();
                    out.addProperty("lease", LeaseId.show(lease.id()));
                    out.addProperty("ttlSeconds", lease.ttl().toSeconds());
                    commonOptions.print(out);
                } else {
                    commonOptions.print(LeaseId.show(lease.id()));
                }
            }
            return 0;
        }
    }

    private static final class ShowCommand implements Callable<Integer>, HasArguments {
        private final CommonOptions commonOptions;
        private String id = "";

        ShowCommand(Terminal terminal) {
            this.commonOptions = new CommonOptions(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            arguments.name("show", "Show the remaining time of a lease, and its keys.");
            arguments.alias("timetolive");
            commonOptions.declare(arguments);
            arguments.parameter("ID", value -> id = value);
        }

        @Override
        public Integer call() {
            long lease = LeaseId.read(id);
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

        private static JsonObject json(LeaseState state) {
            JsonObject out = new JsonObject();
            out.addProperty("lease", LeaseId.show(state.id()));
            out.addProperty("remainingSeconds", state.remaining().toSeconds());
            out.addProperty("ttlSeconds", state.ttl().toSeconds());
            JsonArray keys = new JsonArray();
            for (Bytes each : state.keys()) {
                JsonObject key = new JsonObject();
                Json.add(key, "key", each);
                keys.add(key);
            }
            out.add("keys", keys);
            return out;
        }
    }

    private static final class RevokeCommand implements Callable<Integer>, HasArguments {
        private final CommonOptions commonOptions;
        private String id = "";

        RevokeCommand(Terminal terminal) {
            this.commonOptions = new CommonOptions(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            arguments.name("revoke", "End a lease now, and delete its keys.");
            commonOptions.declare(arguments);
            arguments.parameter("ID", value -> id = value);
        }

        @Override
        public Integer call() {
            long lease = LeaseId.read(id);
            try (Althing althing = commonOptions.connect()) {
                long revision = althing.leases().revoke(lease).await();
                if (commonOptions.isStructured()) {
                    JsonObject out = new JsonObject();
                    out.addProperty("revision", revision);
                    commonOptions.print(out);
                } else {
                    commonOptions.print("ended at revision " + revision);
                }
            }
            return 0;
        }
    }

    private static final class ListCommand extends ClusterCommand {
        ListCommand(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("list", "Show all leases.");
        }

        @Override
        protected void execute(Althing althing) {
            for (long each : althing.leases().list().await()) {
                commonOptions.print(LeaseId.show(each), "lease", LeaseId.show(each));
            }
        }
    }

    private static final class KeepAliveCommand extends ClusterCommand {
        private static final int PARTS = 3;

        private String id = "";
        private boolean isOnce;

        KeepAliveCommand(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name(
                    "keep-alive",
                    "Renew a lease until Ctrl-C. Afterwards it lasts for its time to live. Exit code 1 if it has"
                            + " ended.");
            arguments.parameter("ID", value -> id = value);
            arguments.flag("--once", "renew it once", value -> isOnce = value);
        }

        @Override
        protected void execute(Althing althing) throws InterruptedException {
            long lease = LeaseId.read(id);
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
                        "lease",
                        name,
                        "ttlSeconds",
                        ttl.toSeconds());
                if (isOnce || commonOptions.terminal().out().checkError()) {
                    return;
                }
                pause = ttl.dividedBy(PARTS);
            }
        }
    }
}
