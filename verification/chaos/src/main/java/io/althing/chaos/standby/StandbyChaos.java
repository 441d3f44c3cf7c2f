package io.althing.chaos.standby;

import io.althing.client.error.AlthingException;
import io.althing.client.standby.Standbys;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ToolFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements `./althing chaos standby`. In each round, a standby takes over from its primary under
/// a fault, and the old primary then becomes the standby. Clients use both sites all the time.
public final class StandbyChaos {

    /// The first argument that selects this command.
    public static final String COMMAND = "standby";

    private static final Duration LIMIT = Duration.ofMinutes(3);

    /// The rounds take turns in this order.
    private enum Takeover {
        /// A planned switch, directly after a member of each site was killed.
        SWITCH,
        /// A promotion while the link is cut, so that the old primary goes on serving its clients.
        SPLIT,
        /// A promotion after all members of the primary were killed.
        SITE_LOST
    }

    private final Consumer<String> out;
    private final List<String> violations = new ArrayList<>();

    private StandbyChaos(Consumer<String> out) {
        this.out = out;
    }

    /// Runs the command, and returns whether all checks have passed.
    ///
    /// @param arguments the arguments after [#COMMAND]
    /// @throws IllegalArgumentException if the arguments are not valid
    public static boolean run(List<String> arguments, Consumer<String> out) throws IOException {
        var rest = new ArrayList<>(arguments);
        boolean isMeasurement = rest.remove("--measure");
        var flags = new ToolFlags(rest, "--members --rounds");
        int members = ToolFlags.named(flags.text("--members").orElse("3"), "size", List.of(1, 3), String::valueOf);
        int rounds = (int) flags.number("--rounds", 1, 9_999, 6);
        Path root = Files.createTempDirectory("althing-standby");
        out.accept("data and logs are in " + root + ", and are deleted if all checks pass");
        boolean isGood;
        try (var first = new Site("site-a", root, members);
                var second = new Site("site-b", root, members)) {
            Runtime.getRuntime()
                    .addShutdownHook(Thread.ofPlatform()
                            .unstarted(() -> List.of(first, second).forEach(Site::killAll)));
            first.members.startAll();
            first.client().kv().put("first", "write").await();
            second.follow(first);
            second.startAll();
            second.awaitFollowing();
            isGood = isMeasurement
                    ? new LagMeasurement(first, second, out).run()
                    : new StandbyChaos(out).run(first, second, rounds);
        }
        if (isGood) {
            FileTrees.delete(root);
        }
        return isGood;
    }

    private boolean run(Site first, Site second, int rounds) {
        List<Site> sites = List.of(first, second);
        try (var clients = new NumberClients(sites)) {
            Polling.await("the first primary serves all clients", LIMIT, () -> clients.hasServed(0));
            for (int round = 0; round < rounds; round++) {
                takeOver(
                        Takeover.values()[round % Takeover.values().length],
                        sites.get(round % 2),
                        sites.get(1 - round % 2),
                        clients);
            }
            violations.addAll(clients.violations());
            violations.stream().limit(10).forEach(each -> out.accept("FAILED: " + each));
            out.accept(violations.size() + " violations among " + clients.count() + " tokens, ids and revisions");
        }
        return violations.isEmpty();
    }

    private void takeOver(Takeover how, Site primary, Site standby, NumberClients clients) {
        switch (how) {
            case SWITCH ->
                Stream.of(primary, standby)
                        .filter(site -> site.members.size() > 1)
                        .forEach(site -> site.members.kill(site.members.leader()));
            case SPLIT -> List.of(primary, standby).forEach(site -> site.link.cut(true));
            case SITE_LOST -> primary.killAll();
        }
        int reign = clients.beginReign(standby);
        Standbys.Promoted promoted = promote(standby, how != Takeover.SWITCH);
        Polling.await(standby.name + " serves all clients", LIMIT, () -> clients.hasServed(reign));
        long acknowledged = clients.lastRevisionBefore(reign);
        out.accept(how + ": " + standby.name + " took over after revision " + promoted.lastRevision()
                + ", and continues at " + promoted.revision() + "; the old primary had acknowledged " + acknowledged);
        if ((how == Takeover.SWITCH || promoted.hasLostNothing()) && acknowledged > promoted.lastRevision()) {
            violations.add("a switch has lost the write of revision " + acknowledged);
        }
        List.of(primary, standby).forEach(site -> site.link.cut(false));
        standby.startAll();
        rejoin(primary, standby);
    }

    /// Repeats the request until it succeeds, as an operator would during an election.
    private Standbys.Promoted promote(Site site, boolean mayLoseWrites) {
        var promoted = new AtomicReference<Standbys.@Nullable Promoted>();
        Polling.await(site.name + " is promoted", LIMIT, () -> {
            try {
                Standbys standbys = site.client().standbys();
                promoted.set((mayLoseWrites ? standbys.promote(Duration.ZERO, false) : standbys.switchOver()).await());
            } catch (AlthingException e) {
                out.accept("  " + e.getMessage());
            }
            return promoted.get() != null;
        });
        return Objects.requireNonNull(promoted.get());
    }

    /// Restarts an old primary with `--standby-of`, waits until it has retired by itself, and makes
    /// it the standby.
    static void rejoin(Site old, Site primary) {
        old.follow(primary);
        old.killAll();
        old.startAll();
        old.await("has retired", status -> status.role() == Standbys.Role.RETIRED);
        old.await("rejoins", _ -> old.client().standbys().rejoin().await());
        old.awaitFollowing();
        old.await(
                "has never differed from its primary",
                status ->
                        status.progress().filter(each -> each.mismatches() == 0).isPresent());
    }
}
