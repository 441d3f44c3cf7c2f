package io.althing.cli.admin;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.ComparisonOptions;
import io.althing.cli.command.HistoryComparer;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.standby.Standbys;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine;

/// The commands `standby status`, `standby switch`, `standby promote` and `standby rejoin`.
public final class StandbyCommands {

    private StandbyCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of(
                        "status",
                        ShowStatus::new,
                        "Show the role of the cluster, and how far it or its standbys are behind."),
                Subcommand.of(
                        "switch",
                        Switch::new,
                        "Stop the writes of the primary, and make this standby the primary without any loss."),
                Subcommand.of(
                        "promote",
                        Promote::new,
                        "Make this cluster the primary, even if the last writes of the old primary are lost."),
                Subcommand.of(
                        "rejoin",
                        Rejoin::new,
                        "Make a retired primary a standby. A copy from its --standby-of replaces all its data."));
    }

    private static String text(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }

    private static String lostWrites(Optional<Instant> completeUntil, long revision) {
        return completeUntil
                .map(time -> "the writes that the primary acknowledged after " + time + ", which follow revision "
                        + revision)
                .orElse("all writes of the other cluster after revision " + revision);
    }

    /// A command that also works at a standby without a copy, which serves no reads of keys.
    private abstract static class SiteCommand extends ClusterCommand {
        @Override
        protected Althing connect() {
            return commonOptions.connect(AlthingOptions::lazily);
        }
    }

    private static final class ShowStatus extends SiteCommand {
        @Override
        protected void execute(Althing althing) {
            Standbys.Status status = althing.standbys().status().await();
            String role = status.role().name().toLowerCase(Locale.ROOT);
            List<String> lines = new ArrayList<>(
                    List.of("role: " + role, "cluster: " + status.cluster(), "revision: " + status.revision()));
            if (!status.source().isEmpty()) {
                lines.add("source: " + status.source());
            }
            if (!status.primaryUrls().isEmpty()) {
                lines.add("primary: " + String.join(",", status.primaryUrls()));
            }
            status.progress().ifPresent(progress -> describe(progress, lines));
            for (Standbys.Known each : status.standbys()) {
                String urls = String.join(",", each.clientUrls());
                lines.add("standby: " + each.cluster() + " at " + urls + ", "
                        + each.lag().map(lag -> "lag " + text(lag)).orElse("copying") + ", reported "
                        + text(each.silence()) + " ago");
            }
            if (status.isOldPrimaryUnconfirmed()) {
                lines.add("warning: the old primary has not confirmed that it has retired; keep clients away from it");
            }
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.from(status));
            } else {
                lines.forEach(line -> commonOptions.print(EscapedText.line(line)));
            }
        }

        private static void describe(Standbys.Progress progress, List<String> lines) {
            lines.add("lag: "
                    + progress.lag().map(StandbyCommands::text).orElse("unknown until the full copy has arrived"));
            progress.completeUntil().ifPresent(time -> lines.add("complete until: " + time));
            if (progress.missingRevisions() > 0) {
                lines.add("missing: " + progress.missingRevisions() + " revisions");
            }
            if (progress.checkedIndex() > 0) {
                lines.add(
                        progress.isDiverged()
                                ? "state hash: DIFFERS from the primary's; the standby has stopped"
                                : "state hash: equal to the primary's at entry " + progress.checkedIndex() + " of "
                                        + progress.index());
            }
            if (progress.mismatches() > 0) {
                lines.add("mismatches: " + progress.mismatches());
            }
            if (progress.copyBytes() > 0) {
                lines.add("full copy: " + ByteSize.of(progress.copyReceivedBytes()) + " of "
                        + ByteSize.of(progress.copyBytes()));
            }
            if (!progress.problem().isEmpty()) {
                // Members of all versions must store the same text for an unusable copy, so it cannot name the flag.
                boolean lacksLevel = progress.problem().contains("it needs feature level");
                lines.add("problem: " + progress.problem()
                        + (lacksLevel ? ", and raise or remove their --feature-level-max" : ""));
            }
        }
    }

    /// A command that changes the role of the cluster after a confirmation.
    private abstract static class RoleChange extends SiteCommand {
        final Confirmation confirmation = confirmation();

        /// Returns the status of a cluster that can be promoted.
        static Standbys.Status promotable(Althing althing) {
            Standbys.Status status = althing.standbys().status().await();
            if (status.role() == Standbys.Role.PRIMARY) {
                throw CommandFailure.failed(
                        "this cluster is the primary already: give the standby's addresses in --endpoints");
            }
            if (!status.progress().map(Standbys.Progress::hasData).orElse(true)) {
                throw CommandFailure.failed("this standby has no data yet: see `ctl standby status`");
            }
            return status;
        }

        void show(Standbys.Promoted promoted) {
            commonOptions.print(
                    promoted.hasLostNothing()
                            ? "this cluster is the primary now, and nothing was lost; it continues at revision "
                                    + promoted.revision()
                            : "this cluster is the primary now; it continues at revision " + promoted.revision()
                                    + "\nmay be lost: " + lostWrites(promoted.completeUntil(), promoted.lastRevision()),
                    Json.from(promoted));
        }
    }

    private static final class Switch extends RoleChange {
        @Override
        protected void execute(Althing althing) {
            confirmation.ask("stop all writes at "
                    + String.join(",", promotable(althing).primaryUrls()) + ", and make this cluster the primary");
            show(althing.standbys().switchOver().await());
        }
    }

    private static final class Promote extends RoleChange {
        private final Argument<Integer> lockWaitSeconds = option(
                "--lock-wait",
                "SECONDS",
                "how long the old primary must have been silent; by default the longest TTL of a lease, at most 60",
                Integer.class);
        private final Argument<Boolean> isDivergenceAccepted =
                flag("--accept-divergence", "promote even if the data differs from the primary's");
        private final ComparisonOptions comparison = include(new ComparisonOptions());

        @Override
        protected void execute(Althing althing) {
            Standbys.Status status = promotable(althing);
            status.progress()
                    .map(Standbys.Progress::problem)
                    .filter(problem -> !problem.isEmpty())
                    .ifPresent(
                            problem -> commonOptions.printNote("this standby reports: " + EscapedText.line(problem)));
            // A standby that follows gives up no history: the promotion fetches the last writes if it can.
            boolean follows = status.role() == Standbys.Role.STANDBY
                    && status.progress()
                            .filter(each -> each.problem().isEmpty() && !each.isDiverged())
                            .isPresent();
            String other =
                    status.role() == Standbys.Role.RETIRED || status.source().isEmpty()
                            ? String.join(",", status.primaryUrls())
                            : status.source();
            if (!follows && !other.isEmpty()) {
                comparison.show(commonOptions, HistoryComparer.ENDPOINTS, other);
            }
            Optional<Instant> completeUntil = status.progress().flatMap(Standbys.Progress::completeUntil);
            confirmation.ask(
                    "make this cluster the primary, and risk losing " + lostWrites(completeUntil, status.revision()));
            Duration wait =
                    !lockWaitSeconds.isPresent() ? status.lockWait() : Duration.ofSeconds(lockWaitSeconds.get());
            if (wait.isPositive()) {
                commonOptions.printNote("unless the old primary answers, it must first have been silent for "
                        + text(wait) + ", so that its clients have given up their locks");
            }
            show(althing.standbys().promote(wait, isDivergenceAccepted.get()).await());
        }
    }

    private static final class Rejoin extends RoleChange {
        private final ComparisonOptions comparison = include(new ComparisonOptions());

        @Override
        protected void execute(Althing althing) {
            Standbys.Status status = althing.standbys().status().await();
            if (status.source().isEmpty()) {
                throw CommandFailure.failed(
                        "this member does not know what to follow: restart all members with --standby-of first");
            }
            if (status.role() != Standbys.Role.PRIMARY
                    && status.progress().map(Standbys.Progress::hasData).orElse(true)) {
                comparison.show(commonOptions, HistoryComparer.ENDPOINTS, status.source());
            }
            confirmation.ask(
                    "replace all data of cluster " + status.cluster() + ", which is at revision " + status.revision()
                            + ", by a copy of " + status.source() + "; the members keep the old data for 7 days");
            althing.standbys().rejoin().await();
            commonOptions.print(
                    "this cluster is a standby of " + status.source()
                            + " now; `ctl standby status` shows the progress of its copy",
                    "source",
                    status.source());
        }
    }
}
