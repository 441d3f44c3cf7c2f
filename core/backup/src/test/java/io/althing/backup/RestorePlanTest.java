package io.althing.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.backup.storage.BackupStorage.StoredObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which objects a restore point needs. Full backups are written as `F index/revision@second`, log
/// segments as `first-last/revision@second`.
class RestorePlanTest {
    private static final String TWO_FULLS = "F10/100@10 11-20/110@20 21-30/0@30 31-40/140@30 F40/140@31 41-50/150@40";
    private static final String WITH_GAP = "F10/100@10 11-20/110@20 31-40/140@40 F40/140@41 41-50/150@50";
    private static final String TWO_LEADERS = "F10/100@10 11-20/110@20 11-25/115@21 21-30/120@30 26-35/125@31";

    private static Instant second(String second) {
        return Instant.ofEpochSecond(1_000_000 + Long.parseLong(second));
    }

    static BackupCatalog catalog(String written) {
        List<StoredObject> stored = new ArrayList<>();
        for (String each : written.split(" ")) {
            String[] parts = each.replace("F", "").split("[-/@]");
            if (each.startsWith("F")) {
                FullBackupName full =
                        new FullBackupName(Long.parseLong(parts[0]), 3, Long.parseLong(parts[1]), second(parts[2]));
                stored.add(new StoredObject("c/" + full.manifest(), 1));
                stored.add(new StoredObject("c/" + full.part(0), 5));
            } else {
                LogSegmentName segment = new LogSegmentName(
                        Long.parseLong(parts[0]),
                        Long.parseLong(parts[1]),
                        3,
                        Long.parseLong(parts[2]),
                        second(parts[3]));
                stored.add(new StoredObject("c/" + segment.text(), 1));
            }
        }
        return BackupCatalog.of(stored, "c/");
    }

    private static RestorePoint point(String written) {
        String number = written.substring(1);
        return switch (written.charAt(0)) {
            case '@' -> new RestorePoint.At(second(number));
            case 'r' -> new RestorePoint.Revision(Long.parseLong(number));
            case 'i' -> new RestorePoint.Index(Long.parseLong(number));
            default -> new RestorePoint.Latest();
        };
    }

    private static String plan(String written, String point) throws BackupException {
        RestorePlan plan = RestorePlan.to(point(point), catalog(written));
        StringBuilder text = new StringBuilder("F" + plan.fullBackup().index());
        plan.segments()
                .forEach(each ->
                        text.append(" ").append(each.firstIndex()).append("-").append(each.lastIndex()));
        return text.toString();
    }

    @ParameterizedTest
    @CsvSource({
        "latest, F40 41-50",
        "@10, F10",
        "@19, F10",
        "@20, F10 11-20",
        "@29, F10 11-20",
        "@30, F10 11-20 21-30 31-40",
        "@31, F40",
        "@40, F40 41-50",
        "@9999, F40 41-50",
        "r100, F10",
        "r101, F10 11-20",
        "r110, F10 11-20",
        "r111, F10 11-20 21-30 31-40",
        "r140, F10 11-20 21-30 31-40",
        "r141, F40 41-50",
        "r150, F40 41-50",
        "i10, F10",
        "i20, F10 11-20",
        "i25, F10 11-20 21-30",
        "i40, F40",
        "i50, F40 41-50"
    })
    void aRestorePointNeedsAFullBackupAndTheSegmentsAfterIt(String point, String needed) throws BackupException {
        assertThat(plan(TWO_FULLS, point)).isEqualTo(needed);
    }

    @ParameterizedTest
    @CsvSource({
        "@9, there is no full backup made by 1970-01-12T13:46:49Z or before: the oldest one is of revision 100",
        "r99, there is no full backup of a revision up to 99",
        "i9, there is no full backup of entry 9 or before",
        "r151, the backup ends at revision 150",
        "i51, the backup ends at entry 50"
    })
    void aRestorePointOutsideTheBackupIsRefused(String point, String message) {
        assertThatThrownBy(() -> plan(TWO_FULLS, point))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({
        "latest, F40 41-50",
        "@20, F10 11-20",
        "@41, F40",
        "r110, F10 11-20",
        "i20, F10 11-20",
        "i40, F40",
        "r145, F40 41-50"
    })
    void restorePointsAroundAGapStayPossible(String point, String needed) throws BackupException {
        assertThat(plan(WITH_GAP, point)).isEqualTo(needed);
    }

    @ParameterizedTest
    @CsvSource({"@21", "@40", "r111", "r140", "i21", "i35"})
    void aRestorePointInAGapIsRefusedWithTheNearestOnes(String point) {
        assertThatThrownBy(() -> plan(WITH_GAP, point))
                .hasMessageContaining("entries 21 to 30 of the log are missing in the backup")
                .hasMessageContaining("Possible restore points: up to --index 20, and from revision 140");
    }

    @Test
    void theLatestStateIsRefusedIfItIsAfterAGap() {
        assertThatThrownBy(() -> plan("F10/100@10 11-20/110@20 31-40/140@40", "latest"))
                .hasMessageContaining("entries 21 to 30")
                .hasMessageContaining("and none after them");
    }

    @ParameterizedTest
    @CsvSource({"latest, F10 11-25 26-35", "@20, F10 11-20", "@30, F10 11-25 21-30", "r118, F10 11-25 26-35"})
    void overlappingSegmentsOfTwoLeadersAreUsedOnce(String point, String needed) throws BackupException {
        assertThat(plan(TWO_LEADERS, point)).isEqualTo(needed);
    }

    @Test
    void aClockThatWasSetBackDoesNotHideEntries() throws BackupException {
        String written = "F10/100@10 11-20/110@50 21-30/120@20";
        assertThat(plan(written, "@30")).as("nothing later than requested").isEqualTo("F10");
        assertThat(plan(written, "latest")).isEqualTo("F10 11-20 21-30");
    }

    @Test
    void withoutACompleteFullBackupNothingIsRestored() {
        LogSegmentName segment = new LogSegmentName(1, 2, 3, 4, Instant.EPOCH);
        FullBackupName full = new FullBackupName(5, 3, 4, Instant.EPOCH);
        BackupCatalog backupCatalog = BackupCatalog.of(
                List.of(
                        new StoredObject("c/" + segment.text(), 1),
                        new StoredObject("c/" + full.part(0), 1),
                        new StoredObject("c/x", 1)),
                "c/");
        assertThat(backupCatalog.unfinished()).containsExactly(full);
        assertThatThrownBy(() -> RestorePlan.to(new RestorePoint.Latest(), backupCatalog))
                .hasMessageContaining("no complete full backup");
    }
}
