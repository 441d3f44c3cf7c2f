package io.althing.backup;

import static io.althing.node.request.ScriptedLog.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.node.encryption.FileCipher;
import io.althing.node.encryption.TestKeys;
import io.althing.node.metrics.ArchiveMetrics;
import io.althing.node.recovery.LogReplay;
import io.althing.node.request.ScriptedLog;
import io.althing.raft.log.LogEntry;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModules;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Backups under changes of leaders and storage failures, and restores from them.
class ArchiverTest {
    private static final long CLUSTER = 0x77;

    private final MemoryStorage storage = new MemoryStorage();
    private final TestKeys keys = new TestKeys().with("k1", 1);
    private FileCipher cipher = FileCipher.of(keys);
    private Backup backup = new Backup(storage, CLUSTER, cipher);
    private final ArchiveMetrics metrics = new ArchiveMetrics();
    private final ExecutorService writer = Executors.newSingleThreadExecutor();
    private ScriptedLog log = new ScriptedLog(CLUSTER);
    private Archiver archiver = archiver(log);
    private Instant now = Instant.parse("2026-11-21T13:00:00Z");

    private Archiver archiver(ScriptedLog of) {
        return new Archiver(
                of,
                storage,
                cipher,
                new BackupPolicy(Duration.ofSeconds(10), Duration.ofHours(1), Duration.ofHours(5)),
                metrics,
                () -> now,
                writer);
    }

    /// Continues with another leader, which has this cipher, as do later restores.
    private void restartWith(FileCipher other) {
        archiver.close();
        cipher = other;
        backup = new Backup(storage, CLUSTER, other);
        archiver = archiver(log);
    }

    @AfterEach
    void stop() {
        writer.shutdown();
        archiver.close();
    }

    /// One round, including the full backup that it may start.
    private void round() throws ExecutionException, InterruptedException {
        now = now.plusSeconds(10);
        archiver.runOnce();
        writer.submit(() -> {}).get();
    }

    private void putSome(int count) {
        for (int i = 0; i < count; i++) {
            log.put("key" + log.end() % 7);
        }
    }

    private record State(long index, long revision, long hash) {
        static State of(AppliedPosition applied) {
            return new State(applied.index(), applied.revision(), applied.stateHash());
        }
    }

    private State state() {
        return State.of(log.store().applied());
    }

    private State restored(RestorePoint restorePoint) throws IOException {
        RestorePlan plan = RestorePlan.to(restorePoint, backup.catalog());
        try (RestoredStore restoredStore =
                RestoredStore.of(backup, plan, new MemoryDirectory(), StateMachineModules.NONE)) {
            return State.of(restoredStore.store().applied());
        }
    }

    private void assertLatest() throws IOException {
        assertThat(restored(new RestorePoint.Latest())).isEqualTo(state());
        assertThat(BackupVerification.of(backup).faults()).isEmpty();
    }

    private List<String> names(String part) {
        return storage.objects.keySet().stream()
                .filter(name -> name.contains(part))
                .toList();
    }

    @Test
    void aBackupStartsWithAFullBackupAndContinuesWithTheLog() throws Exception {
        log.elect(2);
        putSome(20);
        round();
        assertThat(names("manifest")).hasSize(1);
        assertThat(names("/log/")).isEmpty();
        putSome(5);
        round();
        round();
        assertThat(names("/log/"))
                .as("no segment for a round without new entries")
                .hasSize(1);
        assertThat(metrics.archivedIndex).isEqualTo(log.end());
        assertThat(log.archivedIndex()).isEqualTo(log.end());
        assertThat(metrics.failures.sum()).isZero();
        assertLatest();
    }

    @Test
    void everyRevisionAndEveryEntryCanBeRestored() throws Exception {
        log.elect(2);
        round();
        Random random = new Random(3);
        for (int i = 0; i < 60; i++) {
            switch (random.nextInt(6)) {
                case 0 -> log.append(put("a", "1"), put("b", "2"), put("a", "3"));
                case 1 -> log.append(new Command.DeleteRange(new KeyRange(Bytes.utf8("k"), Bytes.utf8("l")), false));
                case 2 -> log.append(Command.GrantLease.ofSeconds(1000 + i, 60), put("c", "4"), put("d", "5"));
                case 3 -> log.append(new Command.Compact(Math.max(1, log.store().revision() - 5)));
                default -> putSome(3);
            }
            if (random.nextInt(4) == 0) {
                round();
            }
        }
        round();
        assertThat(names("/log/").size()).isGreaterThan(5);
        assertLatest();
        try (LogReplay model = new LogReplay(new MemoryDirectory().open(), StateMachineModules.NONE)) {
            for (LogEntry logEntry : log.entries()) {
                long before = model.store().revision();
                model.apply(logEntry);
                model.publish();
                assertThat(restored(new RestorePoint.Index(logEntry.index())))
                        .isEqualTo(State.of(model.store().applied()));
                for (long revision = before + 1; revision <= model.store().revision(); revision++) {
                    assertThat(restored(new RestorePoint.Revision(revision)).revision())
                            .isEqualTo(revision);
                }
            }
        }
    }

    @Test
    void aTimeRestoresTheLastSegmentArchivedByThen() throws Exception {
        log.elect(2);
        putSome(3);
        round();
        Instant first = now;
        putSome(3);
        round();
        State then = state();
        Instant second = now;
        putSome(3);
        round();
        assertThat(restored(new RestorePoint.At(second))).isEqualTo(then);
        assertThat(restored(new RestorePoint.At(now.minusMillis(1)))).isEqualTo(then);
        assertThat(restored(new RestorePoint.At(second.minusMillis(1))).index()).isLessThan(then.index());
        assertThat(restored(new RestorePoint.At(now.plusSeconds(1000)))).isEqualTo(state());
        assertThatThrownBy(() -> restored(new RestorePoint.At(first.minusMillis(1))))
                .hasMessageContaining("no full backup made by");
    }

    @Test
    void aNewLeaderContinuesAtTheEndOfTheBackup() throws Exception {
        log.elect(2);
        putSome(10);
        round();
        putSome(10);
        round();
        log.depose();
        putSome(10);
        round();
        assertThat(metrics.lastSuccessMillis).as("a follower").isLessThan(now.toEpochMilli());
        assertThat(log.archivedIndex())
                .as("a follower keeps entries that are not archived")
                .isEqualTo(21);
        log.elect(5);
        Archiver next = archiver(log);
        archiver.close();
        archiver = next;
        round();
        assertThat(names("manifest")).hasSize(1);
        assertThat(backup.catalog().runs()).hasSize(1);
        assertLatest();
    }

    @Test
    void aNewLeaderArchivesSegmentsThatAreMissing() throws Exception {
        log.elect(2);
        round();
        putSome(10);
        round();
        putSome(10);
        now = now.plus(Duration.ofHours(2));
        round();
        assertThat(names("manifest")).hasSize(2);
        storage.objects.remove(names("/log/").getLast());
        log.elect(5);
        round();
        assertThat(backup.catalog().runs()).hasSize(1);
        assertThat(restored(new RestorePoint.Index(15)).index()).isEqualTo(15);
        assertLatest();
    }

    /// Writes a full backup and three segments.
    private void backUpSome() throws ExecutionException, InterruptedException {
        log.elect(2);
        for (int i = 0; i < 4; i++) {
            putSome(3);
            round();
        }
    }

    @Test
    void aFullBackupOfABusyClusterDoesNotLookLikeAGapToAStandby() throws Exception {
        backUpSome();
        long followed = log.end();
        log.beforeCopy(() -> putSome(2));
        now = now.plus(Duration.ofHours(2));
        round();
        assertThat(names("manifest")).hasSize(2);

        var page = new BackupPrimary(storage, cipher, 1, 0, Runnable::run)
                .read(CLUSTER, new StandbyReport(1, List.of(), followed, 0, 0))
                .join();
        assertThat(page.follow()).as("the entries that the standby lacks").isNotNull();
        assertThat(page.follow().entries()).hasSize(2);
        assertLatest();
    }

    /// @param lost matches the names of the objects that disappear
    @ParameterizedTest
    @ValueSource(strings = {".*", ".*/full/.*", ".*/manifest", ".*/part-.*", ".*/log/.*", ".*/log/0*8-.*"})
    void lostObjectsAreReplacedWithinAMinute(String lost) throws Exception {
        backUpSome();
        assertThat(storage.objects.keySet().removeIf(name -> name.matches(lost)))
                .isTrue();
        for (int i = 0; i < 6; i++) {
            putSome(1);
            round();
        }
        assertThat(restored(new RestorePoint.Latest())).isEqualTo(state());
        assertThat(metrics.failures.sum()).isOne();
        assertThat(metrics.lastSuccessMillis).isEqualTo(now.toEpochMilli());
    }

    @Test
    void anEmptiedStorageOfAnIdleClusterIsReportedUntilTheNewFullBackupIsComplete() throws Exception {
        backUpSome();
        storage.objects.clear();
        storage.writesUntilFailure = 0;
        for (int i = 0; i < 3; i++) {
            round();
        }
        assertThat(metrics.lastSuccessMillis).isZero();
        assertThat(metrics.lastFullBackupMillis).isZero();
        for (int i = 0; i < 3; i++) {
            round();
        }
        assertThat(metrics.lastSuccessMillis).isEqualTo(now.toEpochMilli());
        assertLatest();
    }

    @Test
    void afterAGapTheMomentBeforeItIsReportedUntilTheNewFullBackupIsComplete() throws Exception {
        backUpSome();
        Instant beforeGap = backup.catalog().segments().firstKey().time();
        storage.objects.remove(names("/log/").get(1));
        storage.writesUntilFailure = 0;
        round();
        round();
        assertThat(metrics.lastSuccessMillis).isEqualTo(beforeGap.toEpochMilli());
    }

    @Test
    void verificationFindsAFaultIfTheLatestStateCannotBeRestored() throws Exception {
        backUpSome();
        storage.objects.remove(names("/log/").get(1));
        assertThat(BackupVerification.of(backup).faults())
                .singleElement()
                .asString()
                .contains("the latest state cannot be restored", "up to --index 7");
        storage.objects.remove(names("manifest").getFirst());
        assertThat(BackupVerification.of(backup).faults())
                .singleElement()
                .asString()
                .contains("nothing can be restored");
    }

    @Test
    void noObjectCanBeChangedReplacedByAnotherOrReplacedByItsUnencryptedContent() throws Exception {
        backUpSome();
        List<String> names = names("");
        assertThat(names).hasSize(6);
        for (String name : names) {
            byte[] good = storage.objects.get(name);
            byte[] content = cipher.decrypt(name, name, good);
            assertThat(FileCipher.isEncrypted(good)).isTrue();
            byte[] other = storage.objects.get(names.get((names.indexOf(name) + 1) % names.size()));
            byte[] forged = FileCipher.of(new TestKeys().with("k1", 2)).encrypt(name, content);
            for (byte[] bad : List.of(Arrays.copyOf(good, good.length - 1), other, content, forged)) {
                storage.objects.put(name, bad);
                if (name.endsWith("/fingerprint")) {
                    assertThat(restored(new RestorePoint.Latest())).isEqualTo(state());
                } else {
                    assertThatThrownBy(() -> restored(new RestorePoint.Latest()))
                            .hasMessageContaining(name);
                }
                assertThat(BackupVerification.of(backup).faults())
                        .singleElement()
                        .asString()
                        .contains(name);
            }
            storage.objects.put(name, good);
        }
        assertLatest();
    }

    @Test
    void afterARotationTheLatestStateNeedsOnlyTheNewKey() throws Exception {
        backUpSome();
        State before = state();
        keys.with("k2", 2);
        putSome(3);
        round();
        round();
        assertThat(names("manifest")).hasSize(2);
        assertThat(restored(new RestorePoint.Index(before.index()))).isEqualTo(before);
        keys.remove("k1");
        putSome(3);
        round();
        assertThat(restored(new RestorePoint.Latest())).isEqualTo(state());
        assertThatThrownBy(() -> restored(new RestorePoint.Index(before.index())))
                .hasMessageContaining("is encrypted with the master key k1");
        assertThat(BackupVerification.of(backup).faults()).as("one for the key").hasSize(1);
        assertThat(metrics.failures.sum()).isZero();
    }

    @Test
    void aNewLeaderDoesNotNeedTheRetiredKeyOfTheLastSegment() throws Exception {
        backUpSome();
        keys.with("k2", 2);
        round();
        keys.remove("k1");
        restartWith(cipher);
        putSome(3);
        round();
        assertThat(metrics.failures.sum()).isZero();
        assertThat(restored(new RestorePoint.Latest())).isEqualTo(state());
    }

    /// The leader's next audit is due in every second round.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void afterALostKeyIsGivenUpAFullBackupWithTheNewKeyFollows(int moment) throws Exception {
        backUpSome();
        if (moment == 1) {
            round();
        } else if (moment == 2) {
            restartWith(cipher);
        }
        keys.with("k1", 9).with("k2", 2);
        for (int i = 0; i < 4; i++) {
            putSome(3);
            round();
        }
        assertThat(names("manifest")).hasSize(2);
        assertThat(restored(new RestorePoint.Latest())).isEqualTo(state());
    }

    @Test
    void aLeaderWithAWrongOrMissingKeyAddsNothing() throws Exception {
        backUpSome();
        List<String> before = names("");
        for (FileCipher other : List.of(
                FileCipher.NONE,
                FileCipher.of(new TestKeys().with("k1", 2)),
                FileCipher.of(new TestKeys().with("k2", 2)))) {
            restartWith(other);
            metrics.failures.reset();
            putSome(3);
            round();
            assertThat(metrics.failures.sum()).isOne();
            assertThat(names("")).isEqualTo(before);
        }
    }

    @Test
    void theBackupCountsAsFailingUntilARoundSucceeds() throws Exception {
        backUpSome();
        assertThat(metrics.isFailing).isFalse();
        keys.with("k1", 9);
        for (int i = 0; i < 3; i++) {
            round();
        }
        assertThat(metrics.isFailing).isTrue();
        keys.with("k1", 1);
        round();
        assertThat(metrics.isFailing).isFalse();
    }

    @Test
    void aClusterThatGetsItsFirstKeyBeginsWithAnEncryptedFullBackup() throws Exception {
        restartWith(FileCipher.NONE);
        backUpSome();
        State before = state();
        restartWith(FileCipher.of(keys));
        for (int i = 0; i < 4; i++) {
            putSome(3);
            round();
        }
        assertThat(metrics.failures.sum()).isZero();
        assertThat(names("manifest")).hasSize(2);
        assertThat(restored(new RestorePoint.Latest())).isEqualTo(state());
        assertThatThrownBy(() -> restored(new RestorePoint.Index(before.index())))
                .hasMessageContaining("is not encrypted");
        restartWith(cipher.acceptingUnencrypted());
        assertThat(restored(new RestorePoint.Index(before.index()))).isEqualTo(before);
        assertLatest();
    }

    @Test
    void twoLeadersAtOnceDoNoHarm() throws Exception {
        log.elect(2);
        round();
        Archiver formerLeader = archiver(log);
        putSome(5);
        formerLeader.runOnce();
        round();
        putSome(5);
        formerLeader.runOnce();
        putSome(5);
        round();
        formerLeader.runOnce();
        formerLeader.close();
        assertThat(metrics.failures.sum()).isZero();
        assertLatest();
    }

    @Test
    void afterACompactionBeyondTheBackupAFullBackupFollows() throws Exception {
        log.elect(2);
        round();
        putSome(10);
        round();
        State before = state();
        putSome(20);
        log.compactTo(25);
        round();
        assertThat(names("manifest")).hasSize(2);
        putSome(5);
        round();
        assertLatest();
        assertThat(restored(new RestorePoint.Index(before.index()))).isEqualTo(before);
        assertThatThrownBy(() -> restored(new RestorePoint.Index(20)))
                .hasMessageContaining("entries 12 to 31 of the log");
    }

    @Test
    void failedWritesAreRepeated() throws Exception {
        for (boolean isResponseLost : List.of(false, true)) {
            for (int failingWrite = 0; failingWrite < 4; failingWrite++) {
                log = new ScriptedLog(CLUSTER);
                storage.objects.clear();
                metrics.failures.reset();
                Archiver each = archiver(log);
                archiver.close();
                archiver = each;
                storage.isResponseLost = isResponseLost;
                storage.writesUntilFailure = failingWrite;
                log.elect(2);
                for (int i = 0; i < 5; i++) {
                    putSome(3);
                    round();
                }
                // A failed full backup is repeated only after a pause.
                boolean isComplete = !names("manifest").isEmpty();
                assertThat(metrics.failures.sum()).isEqualTo(1);
                assertThat(metrics.archivedIndex).isEqualTo(log.end());
                if (isComplete) {
                    assertLatest();
                }
            }
        }
    }

    @Test
    void fullBackupsAreMadeOnScheduleAndDeletedWhenExpired() throws Exception {
        log.elect(2);
        for (int hour = 0; hour < 12; hour++) {
            putSome(3);
            round();
            now = now.plus(Duration.ofHours(1));
        }
        round();
        assertThat(names("manifest").size()).isBetween(6, 8);
        assertThat(backup.catalog().runs()).hasSize(1);
        assertLatest();
        RestorePlan oldest = RestorePlan.to(new RestorePoint.At(now.minus(Duration.ofHours(5))), backup.catalog());
        assertThat(oldest.fullBackup().time()).isBefore(now.minus(Duration.ofHours(5)));
    }

    @Test
    void aBackupOfAnotherHistoryIsNotChanged() throws Exception {
        log.elect(2);
        putSome(10);
        round();
        putSome(10);
        round();
        List<String> before = names("");
        for (int length : new int[] {5, 50}) {
            log = new ScriptedLog(CLUSTER, 99);
            log.elect(2);
            putSome(length);
            metrics.failures.reset();
            Archiver recreated = archiver(log);
            archiver.close();
            archiver = recreated;
            round();
            assertThat(metrics.failures.sum()).isEqualTo(1);
            assertThat(metrics.isStopped).isTrue();
            assertThat(names(""))
                    .filteredOn(name -> !name.endsWith("/history/other"))
                    .isEqualTo(before);
        }
        // The stop outlasts the entries that have shown the difference, and a restart.
        log.compactTo(40);
        restartWith(cipher);
        round();
        assertThat(names("manifest")).hasSize(1);
        storage.objects.clear();
        round();
        round();
        assertThat(metrics.isStopped).isFalse();
        assertLatest();
    }

    /// Both histories have the same terms and the same length, and no entry is later than the backup.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLoneFullBackupOfAnotherHistoryIsNotContinued(boolean endsWithElection) throws Exception {
        for (long incarnation : List.of(1L, 2L)) {
            log = new ScriptedLog(CLUSTER, incarnation);
            log.elect(2);
            log.put("key of " + incarnation);
            if (endsWithElection) {
                log.elect(3);
            }
            restartWith(cipher);
            round();
        }
        putSome(5);
        round();

        assertThat(metrics.isStopped).isTrue();
        assertThat(names("/log/")).isEmpty();
        assertThat(names("manifest")).hasSize(1);
    }

    /// @param fingerprint is `absent` in a full backup of version 1.1
    @ParameterizedTest
    @ValueSource(strings = {"intact", "absent", "damaged", "compacted"})
    void aLoneFullBackupIsContinuedUnlessItsFingerprintCannotBeCompared(String fingerprint) throws Exception {
        log.elect(2);
        putSome(5);
        log.elect(3);
        round();
        String name = names("/fingerprint").getFirst();
        switch (fingerprint) {
            case "absent" -> storage.objects.remove(name);
            case "damaged" -> storage.objects.put(name, new byte[1]);
            case "compacted" -> log.compactTo(log.end() - 1);
            default -> {}
        }
        log.elect(4);
        putSome(5);
        restartWith(cipher);
        round();

        boolean isContinued = fingerprint.matches("intact|absent");
        assertThat(names("manifest")).hasSize(isContinued ? 1 : 2);
        assertThat(names("/history/keep-")).hasSize(isContinued ? 0 : 1);
        assertThat(restored(new RestorePoint.Latest())).isEqualTo(state());
    }

    @Test
    void aLeaderThatIsPutBackWithItsMemoryAddsNothingToTheLaterBackup() throws Exception {
        backUpSome();
        var later = new ScriptedLog(CLUSTER);
        later.elect(2);
        while (later.end() < log.end() + 2) {
            later.put("key" + later.end() % 7);
        }
        archiver(later).runOnce();
        List<String> before = names("/log/");
        log.put("other");
        putSome(5);
        round();
        assertThat(names("/log/")).isEqualTo(before);
        assertThat(metrics.isStopped).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theEndOfABackupFromBeforeTheFirstKeyOrWithALostKeyDoesNotExpire(boolean hadKey) throws Exception {
        FileCipher old = hadKey ? FileCipher.of(new TestKeys().with("k1", 1)) : FileCipher.NONE;
        restartWith(old);
        backUpSome();
        State end = state();
        log = new ScriptedLog(CLUSTER, 99);
        log.elect(2);
        putSome(50);
        restartWith(FileCipher.of(keys.with("k1", 9).with("k2", 2)));
        for (int hour = 0; hour < 12; hour++) {
            putSome(3);
            round();
            now = now.plus(Duration.ofHours(1));
        }
        assertThat(restored(new RestorePoint.Latest())).isEqualTo(state());
        restartWith(old);
        assertThat(restored(new RestorePoint.Index(end.index()))).isEqualTo(end);
    }

    @Test
    void anEndOfTheBackupThatCannotBeComparedDoesNotExpire() throws Exception {
        backUpSome();
        State end = state();
        log = new ScriptedLog(CLUSTER, 99);
        log.elect(2);
        putSome(50);
        log.compactTo(40);
        restartWith(cipher);
        for (int hour = 0; hour < 12; hour++) {
            putSome(3);
            round();
            now = now.plus(Duration.ofHours(1));
        }
        assertThat(restored(new RestorePoint.Index(end.index()))).isEqualTo(end);
        storage.objects.remove(names("/history/keep-").getFirst());
        putSome(3);
        round();
        assertThatThrownBy(() -> restored(new RestorePoint.Index(end.index()))).isInstanceOf(BackupException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFollowerNoticesThatItDoesNotShareTheLeadersStorage(boolean isShared) throws Exception {
        var follower = new ScriptedLog(CLUSTER);
        var seen = new ArchiveMetrics();
        var policy = new BackupPolicy(Duration.ofSeconds(10), Duration.ofHours(1), Duration.ZERO);
        var following = new Archiver(
                follower, isShared ? storage : new MemoryStorage(), cipher, policy, seen, () -> now, writer);
        log.elect(2);
        follower.elect(2);
        follower.depose();
        for (int i = 0; i < 12; i++) {
            // The cluster is idle at first, so that there is only a full backup.
            if (i > 6) {
                log.put("key");
                follower.put("key");
            }
            round();
            following.runOnce();
            assertThat(seen.isUnseen).isEqualTo(!isShared && i >= 3);
        }
    }

    @Test
    void aFollowerGivesEachNewLeaderTimeForItsFirstUpload() {
        var follower = new ScriptedLog(CLUSTER);
        var seen = new ArchiveMetrics();
        var policy = new BackupPolicy(Duration.ofSeconds(10), Duration.ofHours(1), Duration.ZERO);
        var following = new Archiver(follower, storage, cipher, policy, seen, () -> now, writer);
        for (int term = 2; term < 8; term++) {
            follower.elect(term);
            follower.depose();
            following.runOnce();
            assertThat(seen.isUnseen).isFalse();
            now = now.plusSeconds(10);
        }

        now = now.plusSeconds(20);
        following.runOnce();
        assertThat(seen.isUnseen).isTrue();
    }

    @Test
    void damagedMissingAndInvalidSegmentsAreRefused() throws Exception {
        restartWith(FileCipher.NONE);
        log.elect(2);
        round();
        for (int i = 0; i < 3; i++) {
            putSome(4);
            round();
        }
        String second = names("/log/").get(1);
        byte[] good = storage.objects.get(second);
        byte[] damaged = good.clone();
        damaged[damaged.length / 2] ^= 1;
        storage.objects.put(second, damaged);
        assertThatThrownBy(() -> restored(new RestorePoint.Latest())).hasMessageContaining(second + " is damaged");
        assertThat(BackupVerification.of(backup).faults()).hasSize(1);
        storage.objects.remove(second);
        assertThatThrownBy(() -> restored(new RestorePoint.Latest()))
                .hasMessageContaining("entries 6 to 9 of the log are missing");
        assertThat(BackupVerification.of(backup).gaps()).containsExactly("entries 6 to 9 of the log are missing");

        LogSegment own =
                LogSegment.decode("s", Objects.requireNonNull(ObjectNames.segment(second.substring(17))), good);
        LogSegment ofOtherHistory = new LogSegment(
                CLUSTER, own.name(), own.beforeTerm(), own.stateHash(), HashChain.of(new byte[1]), own.entries());
        storage.objects.put(second, ofOtherHistory.encode());
        assertThatThrownBy(() -> restored(new RestorePoint.Latest()))
                .hasMessageContaining(second + " does not continue the log before it: it belongs to another history");
        assertThat(BackupVerification.of(backup).faults()).hasSize(2);

        LogSegment withWrongHash =
                new LogSegment(CLUSTER, own.name(), own.beforeTerm(), 1, own.before(), own.entries());
        storage.objects.put(second, withWrongHash.encode());
        assertThatThrownBy(() -> restored(new RestorePoint.Latest()))
                .hasMessageContaining("leads to revision 9, state");

        storage.objects.put(second, good);
        String part = names("part-").getFirst();
        storage.objects.get(part)[10] ^= 1;
        assertThatThrownBy(() -> restored(new RestorePoint.Latest())).hasMessageContaining(part + " is damaged");
        storage.objects.remove(part);
        assertThatThrownBy(() -> restored(new RestorePoint.Latest()))
                .hasMessageContaining(part + ": it does not exist");
    }

    @Test
    void aBackupOfAnEarlierBuildIsNeitherRestoredNorContinued() throws Exception {
        restartWith(FileCipher.NONE);
        log.elect(2);
        putSome(3);
        round();
        putSome(3);
        round();
        storage.objects.compute(names("manifest").getFirst(), (_, object) -> ObjectFormatTest.inEarlierFormat(object));
        assertThatThrownBy(() -> restored(new RestorePoint.Latest())).hasMessageContaining("another build");
        List<String> before = names("");
        log.elect(3);
        putSome(3);
        round();
        assertThat(names("")).isEqualTo(before);
        assertThat(metrics.failures.sum()).isOne();
    }
}
