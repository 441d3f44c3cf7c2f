package io.althing.server.ctl;

import io.althing.api.mapping.Plural;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Terminal;
import io.althing.node.Member;
import io.althing.node.MemberStartException;
import io.althing.node.Outcome;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import io.althing.platform.feature.RestoredData;
import io.althing.platform.secret.MasterKeys;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine;

/// The command `backup drill`. It restores a backup into a temporary folder, starts a member on it,
/// checks each feature, and deletes the folder.
///
/// The member cannot affect anything else. It listens on free ports of the loopback interface, has
/// a random cluster token and no backup location, and runs no controllers, which make all calls to
/// other systems.
final class BackupDrill {
    private static final Duration ANSWER_MAX = Duration.ofMinutes(5);
    private static final Bytes KEY = Bytes.utf8("althing-backup-drill");

    /// The peer URL of the member. It is never used, because there is no other member.
    private static final String PEER_URL = "http://127.0.0.1:1";

    private static final List<FlagCommand.Flag> FLAGS = Stream.of(
                    BackupSource.FLAGS_WITH_KEYS,
                    PointInTimeSnapshot.POINT_FLAGS,
                    List.of(FlagCommand.Flag.of("work-dir", "DIR", "where to create the temporary folder")))
            .flatMap(List::stream)
            .toList();

    private interface Check {
        /// Returns one line that says what was found.
        String run() throws IOException;
    }

    private final FileCommands.ServeFlagParser server;
    private final Terminal terminal;
    private final List<String> failures = new ArrayList<>();

    /// Is completed with the reason if the member stops because of an error.
    private final CompletableFuture<String> halted = new CompletableFuture<>();

    private BackupDrill(FileCommands.ServeFlagParser server, Terminal terminal) {
        this.server = server;
        this.terminal = terminal;
    }

    static CommandLine of(FileCommands.ServeFlagParser server, Terminal terminal) {
        return FlagCommand.of(
                terminal,
                "drill",
                "Restore a backup into a temporary folder, start a member on it, and check each feature.",
                "",
                FLAGS,
                flagValues -> new BackupDrill(server, terminal).run(flagValues));
    }

    private String run(FlagValues flagValues) throws IOException, MemberStartException {
        long beganNanos = System.nanoTime();
        Map<String, String> identity = new TreeMap<>(Map.ofEntries(
                Map.entry("name", "drill"),
                Map.entry("initial-cluster", "drill=" + PEER_URL),
                Map.entry("initial-advertise-peer-urls", PEER_URL),
                Map.entry("initial-cluster-token", UUID.randomUUID().toString())));
        String parent = flagValues.value("work-dir", System.getProperty("java.io.tmpdir"));
        long recoveredNanos;
        try (TemporaryFolder folder = TemporaryFolder.create(Path.of(parent), "althing-drill")) {
            identity.put("data-dir", folder.path().resolve("data").toString());
            Map<String, String> restoreFlags = new TreeMap<>(Map.of("from", ""));
            restoreFlags.putAll(flagValues.flags());
            restoreFlags.putAll(identity);
            var restored =
                    new SnapshotRestoreCommand(server, terminal).restore(new FlagValues(List.of(), restoreFlags));
            print("restore", "ok", beganNanos, restored.source().description());
            long startNanos = System.nanoTime();
            String keys = KeyFlags.setting(flagValues);
            try (FileCommands.StartedMember started =
                    server.start(serveFlags(identity, keys), (reason, _) -> halted.complete(reason))) {
                awaitLeader(started.member());
                recoveredNanos = System.nanoTime() - beganNanos;
                print("start", "ok", startNanos, "the member serves");
                checkAll(started.member(), keys);
            }
        }
        if (halted.isDone()) {
            failures.add("the member has stopped: " + halted.join());
        }
        if (!failures.isEmpty()) {
            throw CommandFailure.failed("the drill has failed:\n  " + String.join("\n  ", failures));
        }
        return "The drill has passed in " + seconds(System.nanoTime() - beganNanos)
                + ". The restore and the start took " + seconds(recoveredNanos) + ".";
    }

    private static List<String> serveFlags(Map<String, String> identity, String keys) {
        List<String> flags = new ArrayList<>(List.of(
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=http://127.0.0.1:0",
                "--controllers=false",
                "--auto-repair=false",
                // The default quota depends on the size of the disk, which may be smaller here.
                "--quota-backend-bytes=-1",
                "--secret-keys=" + keys));
        identity.forEach((flag, value) -> flags.add("--" + flag + "=" + value));
        return flags;
    }

    /// Waits until the member has elected itself.
    private void awaitLeader(Member member) throws IOException {
        this.<StoreView>await(member::awaitLinearizable);
    }

    private void checkAll(Member member, String keys) throws IOException {
        var data = new RestoredData(member.store(), keys.isEmpty() ? null : MasterKeys.open(keys));
        check("etcd", () -> readKeys(member.store()));
        for (Feature feature : Features.installed()) {
            check(feature.name(), () -> feature.checkRestored(data));
        }
        check("write", () -> writeAndRead(member));
    }

    /// Continues after a failure, so that the operator sees all features that are affected.
    private void check(String name, Check check) {
        long beganNanos = System.nanoTime();
        try {
            print(name, "ok", beganNanos, check.run());
        } catch (IOException | RuntimeException e) {
            String cause = e instanceof IOException failure ? FileErrors.explain(failure) : e.toString();
            failures.add(name + ": " + cause);
            print(name, "FAILED", beganNanos, cause);
        }
    }

    private static String readKeys(StoreView store) throws IOException {
        // Computing the hash reads every value.
        if (!(store.hash(0) instanceof CommandResult.Hashed)) {
            throw new IOException("its keys cannot be read");
        }
        long keys = store.rangeUnchecked(RangeQuery.withoutValues(new KeyRange(Bytes.EMPTY, null), 1))
                .count();
        return Plural.of(keys, "key") + ", " + Plural.of(store.leaseCount(), "lease") + ", "
                + Plural.of(store.auth().users().size(), "user") + "; authentication is "
                + (store.auth().isEnabled() ? "on" : "off");
    }

    private String writeAndRead(Member member) throws IOException {
        Caller caller = member.store().auth().isEnabled() ? Caller.of("root") : Caller.ANONYMOUS;
        Command put = new Command.Put(KEY, KEY, 0, false, false, false).onBehalfOf(caller);
        CommandResult written = await(reply -> member.write(put, reply));
        if (!(written instanceof CommandResult.Put)) {
            throw new IOException("the member has refused a write: " + written);
        }
        CommandResult read = await(reply -> member.read(caller, RangeQuery.of(KeyRange.single(KEY)), reply));
        if (!(read instanceof CommandResult.Range range) || range.count() != 1) {
            throw new IOException("the member cannot read what it has written: " + read);
        }
        return "a key was written and read at revision " + range.revision();
    }

    /// Sends a request to the member, and repeats it after each timeout, because the disk may be
    /// slow after the restore.
    private <T> T await(Consumer<Consumer<Outcome<T>>> request) throws IOException {
        long endNanos = System.nanoTime() + ANSWER_MAX.toNanos();
        try {
            while (true) {
                var reply = new CompletableFuture<Outcome<T>>();
                request.accept(reply::complete);
                CompletableFuture.anyOf(reply, halted).get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (halted.isDone()) {
                    throw new IOException("the member has stopped: " + halted.join());
                }
                if (reply.join() instanceof Outcome.Answered<T>(var value)) {
                    return value;
                }
                if (reply.join() instanceof Outcome.Unavailable<T>(var reason, var _, var _)
                        && reason != Outcome.Reason.TIMED_OUT) {
                    throw new IOException("the member does not serve: " + reason);
                }
            }
        } catch (TimeoutException | ExecutionException e) {
            throw new IOException("the member has not responded for " + ANSWER_MAX.toMinutes() + " minutes", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the drill was interrupted");
        }
    }

    private void print(String step, String result, long beganNanos, String text) {
        terminal.out().printf("%-13s %-6s %7s  %s%n", step, result, seconds(System.nanoTime() - beganNanos), text);
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }
}
