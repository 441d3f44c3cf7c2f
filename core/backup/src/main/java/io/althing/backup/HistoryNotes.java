package io.althing.backup;

import java.io.IOException;
import java.util.List;

/// Marker files in a backup, which protect it if the running cluster's log may differ from the log
/// that the backup holds. The note `other` says that the two logs are known to differ, and keeps
/// the leader from continuing the backup without a comparison. A note `keep-INDEX` says that the
/// logs could not be compared, and keeps the state at that index from expiring.
///
/// The notes are in the backup, so they outlast restarts, changes of the leader, and the deletion
/// of the compared log entries. The files have no meaningful content, and only an operator deletes
/// them.
final class HistoryNotes {

    private static final String FOLDER = "history/";
    private static final String OTHER = FOLDER + "other";
    private static final String KEEP = FOLDER + "keep-";

    private HistoryNotes() {}

    /// Records that a cluster with this id had other entries than the backup.
    static void markOtherHistory(Backup backup) throws IOException {
        write(backup, OTHER);
    }

    /// Prepares to continue a backup whose end the leader cannot compare with its log. The state at
    /// that end may exist nowhere else, so it does not expire.
    ///
    /// @throws BackupException if the backup is known to have another history
    static void keepEnd(Backup backup, long endIndex) throws IOException {
        if (backup.namesIn(FOLDER).contains(OTHER)) {
            throw BackupException.otherHistory(backup, "has the note " + OTHER + " from an earlier comparison");
        }
        write(backup, KEEP + ObjectNames.index(endIndex));
    }

    /// Returns the indexes of the entries whose states must stay restorable.
    static List<Long> keptIndexes(Backup backup) throws IOException {
        return backup.namesIn(FOLDER).stream()
                .filter(name -> name.matches(KEEP + "00[0-9]{18}"))
                .map(name -> Long.valueOf(name.substring(KEEP.length())))
                .toList();
    }

    private static void write(Backup backup, String name) throws IOException {
        if (!backup.namesIn(FOLDER).contains(name)) {
            backup.write(name, new byte[1]);
        }
    }
}
