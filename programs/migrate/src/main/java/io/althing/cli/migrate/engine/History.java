package io.althing.cli.migrate.engine;

import io.althing.api.v1.Migration;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/// Detects that a side of a migration has lost data, because it was restored from a backup,
/// emptied, or exchanged for another system.
///
/// The [Follower] writes a new random *mark* into the source, and then stores it in the cluster. It
/// can crash between these two writes, so the source keeps two marks: the new one, and the one that
/// the cluster had before. The cluster's mark is therefore always one of the source's two, unless a
/// side has lost data. Comparing revisions would not work, because a restored system reaches its
/// former revision again with other writes.
///
/// The follower does this between each read and the writes that follow from the read. The source
/// accepts writes only while it has the writer's mark, so the mark also fences old followers out.
final class History {
    private final MigrationSource source;
    private final Ledger ledger;

    /// What the source has: its newest mark, a space, and the cluster's mark of that time.
    private String written = "";

    History(MigrationSource source, Ledger ledger) {
        this.source = source;
        this.ledger = ledger;
    }

    /// Returns why the source's marks do not continue the cluster's mark, or an empty string. A
    /// mark is `LINEAGE/COUNT/TOKEN`.
    static String breach(String stored, String found) {
        List<String> marks = List.of(found.split(" ", -1));
        if (stored.isEmpty()) {
            return "The cluster has no mark of the source, so the follower cannot know the source's history.";
        }
        if (marks.contains(stored)) {
            return "";
        }
        if (!marks.getFirst().matches(Pattern.quote(part(stored, 0)) + "/\\d{1,18}/.*")) {
            return "The source lacks the mark of this migration: it is empty, restored"
                    + " from before the migration, or another system.";
        }
        return Long.parseLong(part(found, 1)) <= Long.parseLong(part(stored, 1))
                ? "The source has gone back to an older state, for example by a restore."
                : "The cluster has gone back to an older state, for example by a restore.";
    }

    private static String part(String mark, int index) {
        return mark.split("/", -1)[index];
    }

    /// Reads the source's marks. Returns why the migration must stop, or an empty string.
    String check() throws IOException {
        Migration migration = ledger.migration();
        String stored = migration.getProgress().getMark();
        written = source.mark();
        boolean isNew =
                stored.isEmpty() && migration.getPhase() == Migration.Phase.COPYING && migration.getSwitches() == 0;
        // A follower that has been replaced fails here, and so cannot overwrite its successor's mark.
        ledger.report();
        return isNew || ledger.progress().getAcceptsAnyHistory() ? "" : breach(stored, written);
    }

    String written() {
        return written;
    }

    /// Writes a new mark into the source. The next report stores it in the cluster.
    void stamp() throws IOException {
        String stored = ledger.migration().getProgress().getMark();
        String token = ledger.around.token();
        String mark = (stored.isEmpty() ? token + "/1" : part(stored, 0) + "/" + (Long.parseLong(part(stored, 1)) + 1))
                + "/" + token;
        source.replaceMark(written, mark + " " + stored);
        written = mark + " " + stored;
        ledger.progress().setMark(mark).clearAcceptsAnyHistory();
    }
}
