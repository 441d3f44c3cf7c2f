package io.althing.cli.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.diagnostics.chinese.ChineseFindings;
import io.althing.client.admin.MemberStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Each test gives a healthy cluster one problem.
class ClusterDiagnosisTest {
    private static final Instant NOW = Instant.parse("2026-11-22T12:00:00Z");
    private static final long GB = 1_000_000_000;

    private static final String HEALTHY = """
            # HELP etcd_disk_wal_fsync_duration_seconds of the journal
            etcd_disk_wal_fsync_duration_seconds_bucket{le="0.002"} 995
            etcd_disk_wal_fsync_duration_seconds_bucket{le="0.512"} 1000
            etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} 1000
            etcd_disk_wal_fsync_duration_seconds_sum 1.5
            etcd_disk_wal_fsync_duration_seconds_count 1000
            althing_peer_connected{To="2"} 1
            althing_peer_connected{To="3"} 1
            althing_apply_lag_entries 3
            althing_backup_last_success_timestamp_seconds 1795348770
            althing_disk_free_bytes{directory="data"} 9000000000
            althing_feature_quota_bytes{feature="etcd"} 2000000000
            althing_feature_quota_used_bytes{feature="etcd"} 1000000000
            """;

    private static MemberStatus status(long id, String version, long bytes, String... errors) {
        return new MemberStatus(1, id, version, false, 1, 7, 2, 9, 9, bytes, bytes, 2 * GB, List.of(errors));
    }

    private static MemberStatus healthy(long id) {
        return status(id, "3.6.4", GB);
    }

    private static MemberReport report(MemberStatus status, String metrics, double clockMillis) {
        return new MemberReport(
                "m" + status.id(),
                "http://127.0.0.1:2379",
                Optional.of(status),
                "",
                MetricsSample.read(metrics),
                true,
                clockMillis,
                4);
    }

    private static MemberReport report(long id) {
        return report(healthy(id), HEALTHY, 0);
    }

    private static List<Finding> findings(MemberReport... memberReports) {
        var all = new ClusterDiagnosis(List.of(memberReports), Optional.of(true), memberReports.length, NOW).findings();
        all.stream()
                .filter(each -> each.grade() != Finding.Grade.OK)
                .flatMap(each -> Stream.of(each.text(), each.advice()))
                .forEach(text -> assertThat(ChineseFindings.translate(text).replaceAll("`[^`]*`", ""))
                        .as("the translation of: %s", text)
                        .containsPattern("\\p{IsHan}")
                        .doesNotContainPattern("\\b(the|is|are|of|its?|and)\\s"));
        return all;
    }

    /// This also covers the findings that no other test provokes. The console does not show the
    /// texts of checks that have passed.
    @Test
    void everyTextOfACheckHasAChineseTranslation() throws IOException {
        var literal = Pattern.compile("(?s)//[^\\n]*|\\.ok\\(|\"((?:\\\\.|[^\"\\\\])*+)\"|[()]");
        List<String> texts = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("src/main/java/io/althing/cli/diagnostics"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String source = Files.readString(file);
                if (!source.matches("(?s).*Finding\\.about\\(.*") || file.endsWith("DoctorCommand.java")) {
                    continue;
                }
                int depthInOk = 0;
                for (var token : literal.matcher(source).results().toList()) {
                    if (token.group().equals(".ok(")
                            || depthInOk > 0 && token.group().equals("(")) {
                        depthInOk++;
                    } else if (depthInOk > 0 && token.group().equals(")")) {
                        depthInOk--;
                    } else if (depthInOk == 0 && token.group(1) != null) {
                        texts.add(token.group(1));
                    }
                }
            }
        }

        assertThat(texts.stream().filter(text -> text.contains(" ") && !ChineseFindings.covers(text)))
                .as("texts to add to diagnostics/chinese/findings.txt")
                .isEmpty();
        assertThat(texts).contains("no member makes backups");
    }

    private static void assertOnly(Finding.Grade grade, String check, String text, List<Finding> findings) {
        assertThat(findings)
                .filteredOn(each -> each.grade() != Finding.Grade.OK)
                .singleElement()
                .satisfies(each -> {
                    assertThat(each.grade()).isEqualTo(grade);
                    assertThat(each.check()).isEqualTo(check);
                    assertThat(each.text()).contains(text);
                    assertThat(each.advice()).as("the advice").isNotEmpty();
                });
    }

    private static List<Finding> withMetrics(String replaced, String by) {
        assertThat(HEALTHY).contains(replaced);
        return findings(report(1), report(2), report(healthy(3), HEALTHY.replace(replaced, by), 0));
    }

    private static MemberReport withMigration(long id, int silenceSeconds, int strayWrites) {
        return report(healthy(id), HEALTHY + """
                althing_migration_report_age_seconds{name="etcd"} %d
                althing_migration_stray_writes{name="etcd"} %d
                """.formatted(silenceSeconds, strayWrites), 0);
    }

    @Test
    void thePrimaryWarnsOfAStandbyThatReportsButDoesNotFollow() {
        String metrics = HEALTHY + """
                althing_site_role{role="primary"} 1
                althing_standby_report_age_seconds{standby="a1"} 2
                althing_standby_reported_lag_seconds{standby="a1"} 43
                """;
        assertOnly(
                Finding.Grade.WARNING,
                "standby",
                "43 s behind",
                findings(report(healthy(1), metrics, 0), report(2), report(3)));
    }

    @Test
    void aStoppedMigrationIsAFailure() {
        String metrics = HEALTHY + """
                althing_migration_report_age_seconds{name="etcd"} 1
                althing_migration_stopped{name="etcd"} 1
                """;
        assertOnly(
                Finding.Grade.FAILED,
                "migration",
                "has stopped",
                findings(report(healthy(1), metrics, 0), report(2), report(3)));
    }

    @Test
    void aMigrationNeedsAttentionWithoutAFollowerOrAfterStrayWrites() {
        assertThat(findings(withMigration(1, 1, 0), withMigration(2, 90, 0), report(3)))
                .filteredOn(each -> each.check().equals("migration"))
                .extracting(Finding::grade)
                .containsExactly(Finding.Grade.OK);
        assertOnly(
                Finding.Grade.WARNING,
                "migration",
                "has not reported",
                findings(withMigration(1, 90, 0), report(2), report(3)));
        assertOnly(
                Finding.Grade.WARNING,
                "migration",
                "after the switch",
                findings(withMigration(1, 1, 2), report(2), report(3)));
    }

    @Test
    void aMemberThatHoldsTheFeatureLevelBackIsNamed() {
        String levels = HEALTHY + """
                althing_feature_level 1
                althing_member_feature_level{server_id="1",name="m1"} 2
                althing_member_feature_level{server_id="2",name="m2"} 1
                althing_member_feature_level{server_id="3",name="m3"} 2
                """;

        List<Finding> findings = findings(report(healthy(1), levels, 0), report(2), report(3));

        assertOnly(
                Finding.Grade.WARNING,
                "feature-level",
                "at feature level 1, although other members support level 2",
                findings);
        assertThat(findings)
                .filteredOn(each -> each.check().equals("feature-level"))
                .extracting(Finding::subject)
                .containsExactly("m2");
    }

    @Test
    void mixedVersionsAreShownWhileAllMembersHoldTheFeatureLevel() {
        String held = HEALTHY + """
                althing_feature_level 1
                althing_member_feature_level{server_id="1",name="m1"} 1
                althing_member_feature_level{server_id="2",name="m2"} 1
                althing_member_feature_level{server_id="3",name="m3"} 1
                """;
        String second = held + "# TYPE althing_datacenter_stopped gauge\n";
        String third = second + "althing_program_feature_level 3\n";

        List<Finding> findings =
                findings(report(healthy(1), third, 0), report(healthy(2), second, 0), report(healthy(3), held, 0));

        assertOnly(Finding.Grade.WARNING, "versions", "1 (m3), 2 (m2), 3 (m1)", findings);
    }

    @Test
    void aMemberThatHasGoneBackToAnOlderVersionAndOlderDataIsNamed() {
        String risen = HEALTHY + "althing_feature_level 3\nalthing_feature_level_max 3\n";
        MetricsSample old = report(healthy(3), "althing_feature_level 2\nalthing_feature_level_max 2\n", 0)
                .metrics();

        List<Finding> findings = findings(
                report(healthy(1), risen, 0),
                report(healthy(2), risen, 0),
                new MemberReport("m3", "x:1", Optional.empty(), "no answer", old, false, 0, 0));

        assertThat(findings)
                .filteredOn(each -> each.check().equals("answers") && each.grade() != Finding.Grade.OK)
                .singleElement()
                .matches(each -> each.subject().equals("m3"))
                .matches(each -> each.advice().startsWith("restart it with the version of the other members"));
    }

    @Test
    void aMemberThatIsBeingReplacedIsNotToBeReplacedAgain() {
        String replacing = HEALTHY + "althing_member_replacement{name=\"m3\",To=\"4f\"} 1\n";

        List<Finding> findings = findings(
                report(healthy(1), replacing, 0),
                report(2),
                MemberReport.unreachable("m3", "http://127.0.0.1:32379", "refused"),
                MemberReport.unreachable("4f", MemberReport.NO_ENDPOINT, "refused"));

        assertThat(findings)
                .filteredOn(each -> each.check().equals("answers") && each.grade() != Finding.Grade.OK)
                .hasSize(2)
                .allMatch(each -> each.advice().startsWith("start the new member 4f"));
    }

    @Test
    void aMemberThatHasSteppedAsideIsReportedWithTheStateOfItsDisk() {
        String lag = "althing_apply_lag_entries 3";
        String slow = "althing_disk_state{state=\"full\"} 0\nalthing_disk_state{state=\"slow\"} 1";
        assertOnly(Finding.Grade.WARNING, "disk", "very slow", withMetrics(lag, slow));

        MetricsSample full = MetricsSample.read("althing_disk_state{state=\"full\"} 1");
        var withdrawn = new MemberReport("m3", "-", Optional.empty(), "closed", full, false, 0, 0);
        assertOnly(
                Finding.Grade.FAILED,
                "disk",
                "its disk is full",
                without("members", findings(report(1), report(2), withdrawn)));
    }

    @Test
    void aFullPoolIsReportedButAFullCacheIsNot() {
        String pools = """
                althing_budget_class_held_bytes{class="caches"} 100
                althing_budget_class_max_bytes{class="caches"} 100
                althing_budget_class_held_bytes{class="resident"} 80
                althing_budget_class_max_bytes{class="resident"} 100
                althing_budget_pool_info{class="caches",budget="store_cache"} 1
                althing_budget_pool_info{class="resident",budget="watches"} 1
                althing_budget_held_bytes{budget="store_cache"} 100
                althing_budget_max_bytes{budget="store_cache"} 100
                althing_budget_held_bytes{budget="watches"} 80
                althing_budget_max_bytes{budget="watches"} 100
                althing_budget_refused_total{budget="watches"} 7""";
        assertOnly(
                Finding.Grade.WARNING,
                "memory",
                "resident holds 80 B of 100 B: watches 80 % full (7 refused)",
                withMetrics("althing_apply_lag_entries 3", pools));
    }

    @Test
    void aCommandThatFailedOrHangsIsReported() {
        String lag = "althing_apply_lag_entries 3";
        String failed = "althing_apply_failures_total 2\nalthing_apply_last_failure_index 70";
        assertOnly(
                Finding.Grade.WARNING,
                "apply",
                "since it started: 2, the last at log index 70",
                withMetrics(lag, failed));
        assertOnly(Finding.Grade.FAILED, "apply", "stuck", withMetrics(lag, "althing_apply_stuck 1"));
    }

    @Test
    void problemsOfApplicationsAreNamedOnce() {
        long oldSeconds = NOW.minus(Duration.ofMinutes(6)).getEpochSecond();
        String metrics = HEALTHY + """
                althing_service_failing_instances{service="a \\"b\\",c"} 2
                althing_datacenter_age_seconds{datacenter="near"} 3
                althing_datacenter_age_seconds{datacenter="far"} 300
                althing_group_dead_letters{group="billing"} 1
                althing_group_dead_letters{group="mail"} 0
                althing_group_oldest_message_timestamp_seconds{topic="orders",group="slow"} %d
                althing_group_oldest_message_timestamp_seconds{topic="orders",group="fast"} %d
                althing_topic_quota_used{topic="orders"} 0.95
                althing_transactions_stuck_branches 1
                althing_user_slowed_recently{user="ann"} 4
                althing_user_slowed_recently{user="bob"} 0
                """.formatted(oldSeconds, NOW.getEpochSecond());

        assertThat(findings(report(healthy(1), metrics, 0), report(healthy(2), metrics, 0), report(3)))
                .filteredOn(each -> each.grade() != Finding.Grade.OK)
                .extracting(each -> each.check() + " " + each.subject())
                .containsExactly(
                        "instances a \"b\",c",
                        "datacenter far",
                        "dead-letters billing",
                        "consumer-lag slow",
                        "topic-quota orders",
                        "transactions cluster",
                        "limits ann");
    }

    @Test
    void aMemberThatLacksManyEntriesIsReported() {
        String lags = "althing_peer_lag_entries{To=\"1\"} 5\nalthing_peer_lag_entries{To=\"2\"} 20000";
        assertOnly(
                Finding.Grade.WARNING,
                "behind",
                "lacks 20000 entries",
                withMetrics("althing_apply_lag_entries 3", lags));
    }

    @Test
    void aMemberWithoutMetricsIsNeitherHealthyNorOfAnotherVersion() {
        assertOnly(
                Finding.Grade.WARNING,
                "metrics",
                "were not made",
                findings(report(1), report(2), report(status(3, "", GB), "", 0)));
    }

    @Test
    void aHealthyClusterHasNoFindings() {
        assertThat(findings(report(1), report(2), report(3))).allMatch(each -> each.grade() == Finding.Grade.OK);
    }

    @Test
    void anUnreachableMemberIsNamed() {
        MemberReport silent =
                new MemberReport("m3", "x:1", Optional.empty(), "refused", MetricsSample.NONE, false, 0, 0);
        assertOnly(
                Finding.Grade.FAILED,
                "answers",
                "refused",
                without(
                        "members",
                        findings(
                                report(healthy(1), HEALTHY.replace("{To=\"3\"} 1", "{To=\"3\"} 0"), 0),
                                report(2),
                                silent)));
    }

    @Test
    void aMissingLeaderIsReported() {
        MemberStatus lost = new MemberStatus(1, 3, "3.6.4", false, 0, 7, 2, 9, 9, GB, GB, 2 * GB, List.of());
        assertOnly(
                Finding.Grade.FAILED,
                "leader",
                "know a leader",
                without("lag", findings(report(1), report(2), report(lost, HEALTHY, 0))));
    }

    @Test
    void slowDisksAreWarningsAndVerySlowOnesErrors() {
        assertOnly(
                Finding.Grade.WARNING,
                "disk",
                "too slow: the 99th percentile of its 1000 syncs is 32.0 ms, and should be" + " below 10.0 ms",
                withMetrics("le=\"0.002\"", "le=\"0.032\""));
        assertOnly(Finding.Grade.FAILED, "disk", "512.0 ms", withMetrics("le=\"0.002\"} 995", "le=\"0.002\"} 900"));
    }

    @Test
    void aDiskWithFewSyncsIsNotJudged() {
        assertOnly(Finding.Grade.UNKNOWN, "disk", "too few syncs", withMetrics("_count 1000", "_count 3"));
    }

    @Test
    void theSmallestPossibleClockDifferenceIsReported() {
        assertOnly(
                Finding.Grade.WARNING,
                "clocks",
                "at least 996.0 ms apart",
                findings(report(1), report(2), report(healthy(3), HEALTHY, 1000)));
        assertOnly(
                Finding.Grade.FAILED,
                "clocks",
                "at least 60.0 s",
                findings(report(1), report(2), report(healthy(3), HEALTHY, 60_004)));
        assertThat(findings(report(1), report(2), report(healthy(3), HEALTHY, 4)))
                .as("within the measurement error")
                .allMatch(each -> each.grade() == Finding.Grade.OK);
    }

    @Test
    void unreachablePeersAreNamed() {
        assertOnly(Finding.Grade.FAILED, "peers", "cannot connect to m2", withMetrics("{To=\"2\"} 1", "{To=\"2\"} 0"));
    }

    @Test
    void expiringCertificatesAreReportedEarly() {
        for (long days : new long[] {10, 1, 300}) {
            long end = NOW.plus(Duration.ofDays(days)).getEpochSecond();
            String metrics = HEALTHY + "althing_certificate_end_timestamp_seconds{side=\"peer\"} " + end + "\n"
                    + "althing_certificate_chain_end_timestamp_seconds{side=\"peer\",subject=\"CN=ca\",serial=\"1\"} "
                    + end + "\n";
            List<Finding> findings = findings(report(1), report(2), report(healthy(3), metrics, 0));
            if (days == 300) {
                assertThat(findings).allMatch(each -> each.grade() == Finding.Grade.OK);
            } else {
                Finding.Grade grade = days == 10 ? Finding.Grade.WARNING : Finding.Grade.FAILED;
                assertOnly(grade, "certificate", "for peers expires in " + days + " days", findings);
                assertThat(findings).anyMatch(each -> each.advice().contains("CN=ca"));
            }
        }
    }

    @Test
    void aFeatureNearItsQuotaIsNamedOnceWithTheLargestUsers() {
        String metrics = HEALTHY + """
                althing_feature_quota_bytes{feature="redis"} 1000
                althing_feature_quota_used_bytes{feature="redis"} 850
                althing_user_stored_bytes{user="ann"} 300
                althing_user_stored_bytes{user="bob"} 200
                althing_user_old_bytes{user="bob"} 500
                """;
        List<Finding> findings = findings(report(healthy(1), metrics, 0), report(healthy(2), metrics, 0), report(3));

        assertOnly(Finding.Grade.WARNING, "size", "is nearly full: it uses 850 B of 1.0 kB", findings);
        assertThat(findings)
                .filteredOn(each -> each.subject().equals("redis"))
                .singleElement()
                .matches(each -> each.text().endsWith("are bob (700 B), ann (300 B)"))
                .matches(each -> each.advice().contains("--feature-quota-bytes redis="));
    }

    @Test
    void oldVersionsAreBlamedForAFullQuotaOnlyIfTheyAreMostOfIt() {
        for (long old : new long[] {GB / 10, 19 * GB / 10}) {
            List<Finding> findings =
                    withMetrics("} 1000000000", "} 2000000000\nalthing_feature_old_bytes{feature=\"etcd\"} " + old);

            assertOnly(Finding.Grade.FAILED, "size", "is full: it uses 2.0 GB of 2.0 GB, including", findings);
            assertThat(findings.stream().anyMatch(each -> each.advice().contains("--auto-compaction-retention")))
                    .isEqualTo(old > GB);
        }
    }

    @Test
    void aFeatureOrADiskThatIsFullWithinDaysIsReported() {
        String lag = "althing_apply_lag_entries 3";
        String feature = "althing_feature_until_full_seconds{feature=\"etcd\"} ";
        String disk = "althing_disk_until_full_seconds{directory=\"data\"} ";

        assertOnly(Finding.Grade.WARNING, "size", "full in about 5 hours", withMetrics(lag, feature + 18_000));
        assertOnly(Finding.Grade.WARNING, "disk-space", "full in about 2 days", withMetrics(lag, disk + 180_000));
        assertThat(withMetrics(lag, feature + 900_000 + "\n" + disk + 900_000))
                .allMatch(each -> each.grade() == Finding.Grade.OK);
    }

    @Test
    void quotasAboveTheFreeSpaceAreFineWhileTheDataCanDouble() {
        String metrics = HEALTHY + "althing_feature_quota_bytes{feature=\"redis\"} " + 100 * GB;
        assertThat(findings(report(1), report(2), report(healthy(3), metrics, 0)))
                .allMatch(each -> each.grade() == Finding.Grade.OK);
        assertOnly(
                Finding.Grade.WARNING,
                "disk-space",
                "the disk may fill up",
                findings(report(1), report(2), report(status(3, "3.6.4", 10 * GB), metrics, 0)));
    }

    @Test
    void aNearlyFullDiskOfTheJournalIsNamed() {
        String journal = HEALTHY + "althing_disk_free_bytes{directory=\"journal\"} ";
        assertThat(findings(report(healthy(1), journal + 2 * GB, 0), report(2), report(3)))
                .allMatch(each -> each.grade() == Finding.Grade.OK);
        assertOnly(
                Finding.Grade.WARNING,
                "disk-space",
                "1.0 GB are free on the disk of the journal",
                findings(report(healthy(1), journal + GB, 0), report(2), report(3)));
    }

    @Test
    void aLargeHistoryIsReportedBeforeTheDiskIsFull() {
        String metrics = HEALTHY + "althing_feature_old_bytes{feature=\"etcd\"} " + 10 * GB;
        assertOnly(
                Finding.Grade.WARNING,
                "disk-space",
                "9.0 GB are free, and old versions take 10 GB",
                findings(report(1), report(2), report(healthy(3), metrics, 0)));
    }

    @Test
    void alarmsLagAndOldVersionsAreReported() {
        MemberStatus alarmed = status(3, "3.6.4", GB, "memberID:3 alarm:NOSPACE ");
        assertOnly(
                Finding.Grade.FAILED, "alarms", "NOSPACE", findings(report(1), report(2), report(alarmed, HEALTHY, 0)));
        assertOnly(Finding.Grade.WARNING, "lag", "50000 committed entries", withMetrics("entries 3", "entries 50000"));
        assertOnly(
                Finding.Grade.WARNING,
                "versions",
                "3.5.0=[m3]",
                findings(report(1), report(2), report(status(3, "3.5.0", GB), HEALTHY, 0)));
    }

    @Test
    void anOldBackupIsReported() {
        String name = "althing_backup_last_success_timestamp_seconds";
        String fresh = HEALTHY + name + " " + NOW.minusSeconds(30).getEpochSecond() + "\n";
        String old = HEALTHY + name + " " + NOW.minusSeconds(3600).getEpochSecond() + "\n";
        assertThat(findings(report(healthy(1), fresh, 0), report(2), report(3)))
                .allMatch(each -> each.grade() == Finding.Grade.OK);
        assertOnly(
                Finding.Grade.WARNING, "backup", "60 min", findings(report(healthy(1), old, 0), report(2), report(3)));
    }

    @Test
    void aFailingBackupIsReportedBeforeItIsOld() {
        MemberReport leader = report(healthy(1), HEALTHY + "althing_backup_failing 1\n", 0);

        assertOnly(Finding.Grade.WARNING, "backup", "backups are failing", findings(leader, report(2), report(3)));
    }

    @Test
    void aStoppedBackupAndPrivateFoldersAreErrors() {
        MemberReport leader = report(healthy(1), HEALTHY + "althing_backup_stopped 1\n", 0);
        MemberReport follower = report(healthy(3), HEALTHY + "althing_backup_unseen 1\n", 0);

        assertOnly(Finding.Grade.FAILED, "backup", "backups have stopped", findings(leader, report(2), report(3)));
        assertOnly(Finding.Grade.FAILED, "backup", "do not see them: m3", findings(report(1), report(2), follower));
    }

    @Test
    void membersThatWouldWriteNoBackupOrAnUnencryptedOneAreReported() {
        MemberReport encrypting = report(healthy(1), HEALTHY + "althing_backup_encrypted 1\n", 0);
        MemberReport keyless = report(healthy(2), HEALTHY + "althing_backup_encrypted 0\n", 0);
        MemberReport third = report(healthy(3), HEALTHY + "althing_backup_encrypted 1\n", 0);
        assertOnly(
                Finding.Grade.WARNING, "backup-settings", "no master key at m2", findings(encrypting, keyless, third));
        assertOnly(Finding.Grade.WARNING, "backup-settings", "the leader: m2", findings(encrypting, report(2), third));

        MetricsSample full = MetricsSample.read("althing_disk_state{state=\"full\"} 1");
        var withdrawn = new MemberReport("m2", "-", Optional.empty(), "closed", full, false, 0, 0);
        assertThat(findings(encrypting, withdrawn, third))
                .noneMatch(each -> each.check().equals("backup-settings"));
    }

    @Test
    void membersWithDifferentMasterKeysAreReportedBeforeAnythingIsEncrypted() {
        String key = HEALTHY + "althing_master_key_current{master_key=\"2020-01-01\",fingerprint=\"aa\"} 1\n";
        MemberReport first = report(healthy(1), key, 0);
        MemberReport second = report(healthy(2), key, 0);
        assertThat(findings(first, second, report(healthy(3), key, 0)))
                .allMatch(each -> each.grade() == Finding.Grade.OK);
        assertOnly(
                Finding.Grade.FAILED,
                "master-key",
                "aa at m1, m2; 2020-01-01 with the fingerprint bb at m3",
                findings(first, second, report(healthy(3), key.replace("\"aa", "\"bb"), 0)));
    }

    @Test
    void anEvenNumberOfVotersIsReported() {
        assertOnly(Finding.Grade.WARNING, "members", "2 voters", findings(report(1), report(2)));
    }

    @Test
    void addressesOffLoopbackWithoutTlsAreNamed() {
        String figure = "althing_plaintext_listener{side=\"%s\",url=\"http://0.0.0.0:%d\"} 1\n";
        MemberReport monitored = report(healthy(1), HEALTHY + String.format(figure, "metrics", 2381), 0);
        assertThat(warnings(monitored)).containsExactly("encryption: it listens without TLS on http://0.0.0.0:2381");
        MemberReport open = report(
                healthy(1), HEALTHY + String.format(figure, "client", 2379) + String.format(figure, "peer", 2380), 0);
        assertThat(warnings(open))
                .containsExactly(
                        "auth: authentication is disabled: every client has all permissions",
                        "encryption: it listens without TLS on http://0.0.0.0:2379, http://0.0.0.0:2380");
    }

    private static List<String> warnings(MemberReport one) {
        return new ClusterDiagnosis(List.of(one, report(2), report(3)), Optional.of(false), 3, NOW)
                .findings().stream()
                        .filter(each -> each.grade() == Finding.Grade.WARNING)
                        .map(each -> each.check() + ": " + each.text())
                        .toList();
    }

    private static List<Finding> without(String check, List<Finding> findings) {
        return findings.stream().filter(each -> !each.check().equals(check)).toList();
    }

    private static List<String> notOk(List<Finding> findings) {
        return findings.stream()
                .filter(each -> each.grade() != Finding.Grade.OK)
                .map(each -> each.grade() + " " + each.check() + " " + each.subject())
                .toList();
    }

    private static MemberReport silent(long id) {
        return MemberReport.unreachable("m" + id, "-", "refused");
    }

    private static List<Finding> allWith(String metrics) {
        return findings(report(healthy(1), metrics, 0), report(healthy(2), metrics, 0), report(healthy(3), metrics, 0));
    }

    @Test
    void nothingIsOkIfNoMemberResponds() {
        assertThat(findings(silent(1), silent(2), silent(3))).noneMatch(each -> each.grade() == Finding.Grade.OK);
    }

    @Test
    void theToleratedFailuresCountOnlyVotersThatRespond() {
        assertOnly(
                Finding.Grade.WARNING,
                "members",
                "only 2 of 3 voters respond",
                without("answers", findings(report(1), report(2), silent(3))));
    }

    @Test
    void theToleratedFailuresDoNotCountAMemberWithOldData() {
        MemberReport old = report(report(3).status().orElseThrow(), HEALTHY + "althing_raft_abstaining 1\n", 0);

        assertOnly(
                Finding.Grade.WARNING,
                "members",
                "only 2 of 3 voters can vote, because these run on old copies of their data: m3; the cluster tolerates"
                        + " no further failure",
                findings(report(1), report(2), old));
    }

    @Test
    void aLeaderThatDoesNotRespondIsNotConfirmed() {
        assertThat(notOk(findings(silent(1), report(2), report(3))))
                .contains("UNKNOWN leader cluster", "UNKNOWN backup cluster");
    }

    @Test
    void aMemberWithoutALeaderIsNotSaidToKeepUpOrToReachOthers() {
        MemberStatus lost = new MemberStatus(1, 3, "3.6.4", false, 0, 7, 2, 9, 9, GB, GB, 2 * GB, List.of());
        MemberReport alone = report(lost, HEALTHY.replace("\"} 1\n", "\"} 0\n").replace("To=\"3", "To=\"1"), 0);

        assertThat(notOk(findings(silent(1), silent(2), alone))).contains("UNKNOWN lag m3", "UNKNOWN peers m3");
    }

    @Test
    void withoutAMajorityTheMemberWithTheNewestLogIsNamed() {
        String end = HEALTHY + "althing_raft_last_term %d\nalthing_raft_last_index %d\n";
        List<MemberReport> reports = new ArrayList<>(List.of(silent(3), silent(4), silent(5)));
        for (int id = 1; id <= 2; id++) {
            var lost = new MemberStatus(1, id, "3.6.4", false, 0, 7, 2, 9, 9, GB, GB, 2 * GB, List.of());
            reports.add(report(lost, end.formatted(id, 100 - id), 0));
        }

        assertThat(findings(reports.toArray(MemberReport[]::new)))
                .anyMatch(each -> each.text().contains("the newest log is that of m2, with term 2 and index 98"));
    }

    @Test
    void membersWithOldDataDoNotCountAsAMajority() {
        String end = HEALTHY + "althing_raft_last_term 1\nalthing_raft_last_index %d\nalthing_raft_abstaining %d\n";
        List<MemberReport> reports = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            var lost = new MemberStatus(1, id, "3.6.4", false, 0, 7, 2, 9, 9, GB, GB, 2 * GB, List.of());
            reports.add(report(lost, end.formatted(id, id < 3 ? 1 : 0), 0));
        }

        assertThat(findings(reports.toArray(MemberReport[]::new)))
                .anyMatch(each -> each.text().contains("do not vote: m1, m2")
                        && each.text().contains("the newest log is that of m3"));
    }

    @Test
    void aClusterWithoutBackupsIsReported() {
        String none = HEALTHY.replaceFirst("althing_backup_last.*\n", "");

        assertOnly(Finding.Grade.WARNING, "backup", "no member makes backups", allWith(none));
    }

    @Test
    void theAgeOfTheBackupDoesNotDependOnTheClockOfTheOperator() {
        double hour = Duration.ofHours(1).toMillis();

        assertOnly(
                Finding.Grade.WARNING,
                "backup",
                "60 min ago",
                findings(
                        report(healthy(1), HEALTHY, hour),
                        report(healthy(2), HEALTHY, hour),
                        report(healthy(3), HEALTHY, hour)));
    }

    @Test
    void metricsThatNeedAPermissionAreNotTakenForGoodNews() {
        String note = "# Samples that name topics, groups or users need a login with READ on althing/metrics.\n";

        assertOnly(Finding.Grade.UNKNOWN, "permission", "were not checked", allWith(note + HEALTHY));
    }

    @Test
    void disabledOrUnknownAuthenticationIsReportedAlsoWithTls() {
        long end = NOW.plus(Duration.ofDays(300)).getEpochSecond();
        MemberReport tls =
                report(healthy(1), HEALTHY + "althing_certificate_end_timestamp_seconds{side=\"client\"} " + end, 0);

        assertThat(warnings(tls)).containsExactly("auth: authentication is disabled: every client has all permissions");
        assertOnly(
                Finding.Grade.UNKNOWN,
                "auth",
                "not known",
                new ClusterDiagnosis(List.of(report(1), report(2), report(3)), Optional.empty(), 3, NOW).findings());
    }

    @Test
    void aMemberThatHasNotCheckedItsMasterKeyYetDoesNotCountAsWithoutOne() {
        String key = HEALTHY + "althing_master_key_current{master_key=\"k\",fingerprint=\"aa\"} 1\n";
        String unchecked = HEALTHY + "althing_master_key_current{master_key=\"\",fingerprint=\"\"} 0\n";

        assertOnly(
                Finding.Grade.UNKNOWN,
                "master-key",
                "has not checked",
                findings(report(healthy(1), key, 0), report(healthy(2), key, 0), report(healthy(3), unchecked, 0)));
    }

    @Test
    void aMemberWithoutAMasterKeyIsReported() {
        String key = HEALTHY + "althing_master_key_current{master_key=\"k\",fingerprint=\"aa\"} 1\n";

        assertOnly(
                Finding.Grade.FAILED,
                "master-key",
                "no master key at m3",
                findings(report(healthy(1), key, 0), report(healthy(2), key, 0), report(3)));
        assertOnly(
                Finding.Grade.WARNING,
                "master-key",
                "without encryption",
                allWith(HEALTHY + "althing_kubernetes_unencrypted_secrets_total 1\n"));
    }

    @Test
    void clocksThatWereNotAllMeasuredAreNotOk() {
        MetricsSample metrics = MetricsSample.read(HEALTHY);
        var unmeasured = new MemberReport("m3", "-", Optional.of(healthy(3)), "", metrics, false, 0, 0);
        var vague = new MemberReport("m3", "-", Optional.of(healthy(3)), "", metrics, true, 6000, 14_000);

        assertOnly(Finding.Grade.UNKNOWN, "clocks", "m3", findings(report(1), report(2), unmeasured));
        assertOnly(Finding.Grade.UNKNOWN, "clocks", "m3", findings(report(1), report(2), vague));
    }

    @Test
    void aDiskThatHasBecomeSlowIsNotHiddenByItsPast() {
        String lag = "althing_apply_lag_entries 3";

        assertOnly(
                Finding.Grade.FAILED,
                "disk",
                "its latest 1000 syncs is 300.0 ms",
                withMetrics(lag, "althing_journal_recent_syncs 1000\nalthing_journal_recent_sync_p99_seconds 0.3"));
    }

    @Test
    void theFewSyncsOfANewClusterLeaveItsDiskUnknownOnlyIfTheyAreSlow() {
        String lag = "althing_apply_lag_entries 3";
        String few = "althing_journal_recent_syncs 10\nalthing_journal_recent_sync_p99_seconds ";

        assertOnly(Finding.Grade.UNKNOWN, "disk", "too few syncs", withMetrics(lag, few + "0.3"));
        assertThat(withMetrics(lag, few + "0.002")).allMatch(each -> each.grade() == Finding.Grade.OK);
    }

    @Test
    void freeSpaceThatIsNotReportedIsUnknown() {
        assertOnly(
                Finding.Grade.UNKNOWN,
                "disk-space",
                "does not report",
                withMetrics("althing_disk_free_bytes", "other"));
    }

    @Test
    void aMemberThatRespondsButServesNoClientsOrHasAStuckControllerIsReported() {
        String lag = "althing_apply_lag_entries 3";

        assertOnly(Finding.Grade.WARNING, "lag", "serves no clients", withMetrics(lag, "althing_caught_up 0"));
        assertOnly(Finding.Grade.FAILED, "apply", "controller", withMetrics(lag, "althing_controllers_stuck 1"));
    }

    @Test
    void noAlarmIsNoEvidenceWhileTheStatesAreNotCompared() {
        assertOnly(
                Finding.Grade.UNKNOWN,
                "alarms",
                "m1 does not compare",
                allWith(HEALTHY + "althing_state_check_enabled 0\n"));
    }
}
