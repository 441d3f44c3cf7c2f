package io.althing.cli.admin;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.admin.AuditEntry;
import io.althing.client.admin.AuditFilter;
import io.althing.client.admin.AuditLog;
import io.althing.client.admin.ClusterMember;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.UnavailableException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// The command `audit`. It shows the audit log, which records administrative changes to the
/// cluster.
public final class AuditCommand extends CtlCommand {
    private static final int PAGE = 1000;
    private static final long LOOK_MILLIS = 500;

    private final Argument<String> user = option("--by", "NAME", "changes by this user");
    private final Argument<String> team = option("--team", "NAME", "changes that concern this team");
    private final Argument<String> action =
            option("--action", "WORD", "changes whose action begins with this, such as user. or member.remove");
    private final Argument<String> since =
            option("--since", "TIME", "from this time on: 15m, 2h or 3d ago, or a date or time");
    private final Argument<String> until = option("--until", "TIME", "before this time");
    private final Argument<Integer> limit =
            option("--limit", "N", "the newest N changes, 50 by default; 0 for all", 50);
    private final Argument<Boolean> isFollowed = flag("-f,--follow", "also show new changes, until Ctrl-C");

    @Override
    public Integer call() throws InterruptedException {
        AuditFilter filter = filter();
        try (Althing althing = commonOptions.connect()) {
            Map<Long, String> members = althing.membership().list().await().stream()
                    .filter(each -> !each.name().isEmpty())
                    .collect(Collectors.toMap(ClusterMember::id, ClusterMember::name));
            try (Rows rows = new Rows(commonOptions, members)) {
                Collection<AuditEntry> newest =
                        newest(althing.audit(), filter, limit.get() == 0 ? Integer.MAX_VALUE : limit.get());
                rows.show(newest);
                if (isFollowed.get()) {
                    follow(althing.audit(), filter, rows);
                } else if (newest.isEmpty()) {
                    commonOptions.printNote("the audit log has no matching entries");
                }
            }
        } catch (AccessDeniedException _) {
            throw CommandFailure.failed("the audit log needs the role root, or a role with permission to read"
                    + " althing/audit/: log in with --user NAME as a user with such a role");
        }
        return 0;
    }

    private AuditFilter filter() {
        if (limit.get() < 0) {
            throw CommandFailure.misused("--limit must be 0 or more, not " + limit);
        }
        if (isFollowed.get() && !until.get().isEmpty()) {
            throw CommandFailure.misused("--follow and --until contradict each other: use one of them");
        }
        Instant now = Instant.now();
        try {
            return AuditFilter.ALL
                    .user(user.get())
                    .action(action.get())
                    .team(team.get())
                    .between(
                            since.get().isEmpty()
                                    ? Instant.EPOCH
                                    : InstantFormat.read(since.get(), now, ZoneId.systemDefault()),
                            until.get().isEmpty()
                                    ? Instant.MAX
                                    : InstantFormat.read(until.get(), now, ZoneId.systemDefault()));
        } catch (IllegalArgumentException e) {
            throw CommandFailure.misused(String.valueOf(e.getMessage()));
        }
    }

    /// Returns up to `most` of the newest matching entries, oldest first.
    private static Collection<AuditEntry> newest(AuditLog log, AuditFilter filter, int most) {
        ArrayDeque<AuditEntry> found = new ArrayDeque<>();
        AuditLog.Page page = log.newest(filter, Math.min(most, PAGE)).await();
        page.entries().forEach(found::addFirst);
        while (page.isMore() && found.size() < most) {
            page = log.before(found.getFirst().place(), filter, Math.min(most - found.size(), PAGE))
                    .await();
            page.entries().forEach(found::addFirst);
        }
        return found;
    }

    /// Returns the matching entries after the given position in the log, oldest first.
    private static List<AuditEntry> after(long place, AuditLog log, AuditFilter filter) {
        ArrayDeque<AuditEntry> found = new ArrayDeque<>();
        AuditLog.Page page = log.newest(filter, PAGE).await();
        while (true) {
            for (AuditEntry each : page.entries()) {
                if (each.place() <= place) {
                    return List.copyOf(found);
                }
                found.addFirst(each);
            }
            if (!page.isMore()) {
                return List.copyOf(found);
            }
            page = log.before(found.getFirst().place(), filter, PAGE).await();
        }
    }

    private void follow(AuditLog log, AuditFilter filter, Rows rows) throws InterruptedException {
        rows.settle();
        boolean isSilent = false;
        CountDownLatch never = new CountDownLatch(1);
        while (!never.await(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
            try {
                rows.show(after(rows.last, log, filter));
                isSilent = false;
            } catch (UnavailableException e) {
                if (!isSilent) {
                    commonOptions.printNote(e.getMessage() + "; continuing when a member responds");
                }
                isSilent = true;
            }
            if (commonOptions.terminal().out().checkError()) {
                return;
            }
        }
    }

    /// Writes entries as table rows or JSON.
    private static final class Rows implements AutoCloseable {
        private final CommonOptions commonOptions;
        private final Map<Long, String> members;
        private final TextTable textTable;
        private long last;

        Rows(CommonOptions commonOptions, Map<Long, String> members) {
            this.commonOptions = commonOptions;
            this.members = members;
            this.textTable = commonOptions.table("TIME", "USER", "FROM", "ACTION", "SUBJECT", "DETAIL", "ASKED");
        }

        void show(Collection<AuditEntry> entries) {
            for (AuditEntry each : entries) {
                last = Math.max(last, each.place());
                if (commonOptions.isStructured()) {
                    commonOptions.print(Json.from(each));
                } else {
                    textTable.row(
                            InstantFormat.of(each.at()),
                            each.user().isEmpty() ? "-" : EscapedText.cell(each.user()),
                            each.address().isEmpty() ? "-" : EscapedText.cell(each.address()),
                            EscapedText.cell(each.action()),
                            EscapedText.cell(each.subject()),
                            EscapedText.cell(each.detail()),
                            EscapedText.cell(members.getOrDefault(each.member(), Long.toHexString(each.member()))));
                }
            }
        }

        /// Fixes the column widths, so that later entries are printed immediately instead of being
        /// buffered.
        void settle() {
            if (!commonOptions.isStructured()) {
                textTable.settle();
            }
        }

        @Override
        public void close() {
            if (!commonOptions.isStructured() && last > 0) {
                textTable.settle();
            }
        }
    }
}
