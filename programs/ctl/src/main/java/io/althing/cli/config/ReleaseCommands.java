package io.althing.cli.config;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Json;
import io.althing.cli.usage.UseWarning;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin.Release;
import io.althing.client.config.ConfigFile;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/// The `config` commands for the releases of a namespace: `get`, `history`, `rollback`, `remove`
/// and `end-canary`.
final class ReleaseCommands {
    private static final int PAGE = 100;
    private static final Set<String> FOR_ALL = Set.of("PUBLISHED", "ROLLBACK", "PROMOTION");

    private ReleaseCommands() {}

    static String word(String constant) {
        return constant.toLowerCase(Locale.ROOT);
    }

    static final class Get extends NamespaceCommand {
        @Override
        protected void execute(Althing althing) {
            ConfigFile file = read(althing);
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.of("namespace", name()).withAll(Json.from(file)));
            } else {
                commonOptions.terminal().out().print(file.text());
            }
        }
    }

    static final class History extends NamespaceCommand {
        private final Argument<Integer> limit = option("--limit", "N", "number of releases; 20 by default", 20);

        @Override
        protected void execute(Althing althing) {
            CommandFailure.requireAtLeast(1, "--limit", limit.get());
            // A page can have fewer releases than requested if the files are large.
            var pages = Stream.iterate(
                    page(althing, 0),
                    page -> !page.isEmpty(),
                    page -> page(althing, page.getLast().revision()));
            listing(pages.flatMap(List::stream).limit(limit.get()))
                    .fields("release")
                    .column("KIND", each -> word(each.kind()) + (each.source() == 0 ? "" : " of " + each.source()))
                    .fields("time")
                    .text("USER", Release::user)
                    .text("REASON", Release::reason)
                    .print();
        }

        private List<Release> page(Althing althing, long before) {
            return althing.configAdmin()
                    .history(name(), before, Math.min(limit.get(), PAGE))
                    .await();
        }
    }

    static final class Rollback extends NamespaceCommand {
        private final Argument<Long> release =
                option("--to", "RELEASE", "by default the one before the current release", 0L);
        private final Argument<String> reason = option("--reason", "TEXT", "shown in the history");

        @Override
        protected void execute(Althing althing) {
            long target = release.get() == 0 ? previous(althing) : release.get();
            long revision =
                    althing.configAdmin().rollBack(name(), target, reason.get()).await();
            reportChange("rolled back to " + target, revision);
        }

        private long previous(Althing althing) {
            Release current = current(althing);
            // After a rollback, search from the release that it restored. Otherwise a second rollback would only
            // undo the first.
            long from = current.kind().equals("ROLLBACK") ? current.source() : current.revision();
            return althing.configAdmin().history(name(), from, PAGE).await().stream()
                    .filter(each -> FOR_ALL.contains(each.kind()))
                    .filter(each -> !each.file().equals(current.file()))
                    .findFirst()
                    .orElseThrow(() -> CommandFailure.failed(
                            "there is no earlier release with another file; `config history` shows all"))
                    .revision();
        }
    }

    static final class Remove extends NamespaceCommand {
        private final Argument<String> reason = option("--reason", "TEXT", "shown in the history");
        private final Confirmation confirmation = confirmation();

        @Override
        protected void execute(Althing althing) {
            UseWarning.print(commonOptions, althing, "config", name().path());
            confirmation.ask("remove the configuration " + name());
            reportChange(
                    "removed",
                    althing.configAdmin().remove(name(), reason.get()).await());
        }
    }

    static final class EndCanary extends NamespaceCommand {
        private final Argument<String> canary =
                option("--canary-name", "NAME", "of the canary; `canary` by default", "canary");
        private final Argument<Boolean> isPromoted = flag("--promote", "release it for all clients instead");
        private final Argument<String> reason = option("--reason", "TEXT", "shown in the history");

        @Override
        protected void execute(Althing althing) {
            long revision = althing.configAdmin()
                    .endCanary(name(), canary.get(), isPromoted.get(), reason.get())
                    .await();
            if (isPromoted.get()) {
                reportChange("released the canary " + canary + " for all clients", revision);
            } else {
                commonOptions.print(
                        "ended the canary " + canary,
                        Json.of("namespace", name()).with("canary", canary.get()));
            }
        }
    }
}
