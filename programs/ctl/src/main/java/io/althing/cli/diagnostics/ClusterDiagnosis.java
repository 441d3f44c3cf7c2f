package io.althing.cli.diagnostics;

import io.althing.client.admin.MemberStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the checks of `doctor` on the reports of all members. It performs no I/O, and the result
/// depends only on the input. Members use it too, for the console.
///
/// @param isAuthOn whether authentication is enabled; empty if that is unknown
/// @param voters the number of voting members
public record ClusterDiagnosis(List<MemberReport> members, Optional<Boolean> isAuthOn, int voters, Instant now) {
    private static final String CLUSTER = "cluster";
    private static final String SYNCS = "etcd_disk_wal_fsync_duration_seconds";
    private static final String PLAINTEXT_LISTENER = "althing_plaintext_listener";
    private static final String CURRENT_KEY = "althing_master_key_current";
    private static final String CERTIFICATE_END = "althing_certificate_end_timestamp_seconds";
    private static final String CHAIN_END = "althing_certificate_chain_end_timestamp_seconds";
    private static final String RESTORABLE = "althing_backup_last_success_timestamp_seconds";
    private static final String BACKUP_FAILING = "althing_backup_failing";
    private static final String RECENT_SYNCS = "althing_journal_recent_syncs";
    private static final int SYNCS_MIN = 20;

    /// A 99th percentile of the sync time above this value is a warning. etcd's manual recommends
    /// the same limit.
    private static final double SYNC_WARNING_SECONDS = 0.010;

    /// A 99th percentile of the sync time above this value is an error, because such syncs delay
    /// heartbeats at the default settings.
    private static final double SYNC_FAILED_SECONDS = 0.100;

    private static final Duration CERTIFICATE_WARNING = Duration.ofDays(30);
    private static final Duration CERTIFICATE_FAILED = Duration.ofDays(3);
    private static final Duration BACKUP_WARNING = Duration.ofMinutes(10);

    private static final Finding.Topic ALARMS = Finding.about("alarms", CLUSTER);
    private static final Finding.Topic AUTH = Finding.about("auth", CLUSTER);
    private static final Finding.Topic MASTER_KEY = Finding.about("master-key", CLUSTER);
    private static final Finding.Topic BACKUP_SETTINGS = Finding.about("backup-settings", CLUSTER);
    private static final Finding.Topic BACKUP = Finding.about("backup", CLUSTER);

    public ClusterDiagnosis {
        members = List.copyOf(members);
    }

    public List<Finding> findings() {
        List<Finding> all = new ArrayList<>();
        members.forEach(each -> all.add(SpaceCheck.sickness(each)
                .or(() -> ApplyCheck.blockage(each))
                .or(() -> FeatureLevelCheck.outdated(each, members))
                .orElseGet(() -> ResponseCheck.of(each, members))));
        all.add(new PeerCheck(members).leader(voters));
        all.add(FeatureLevelCheck.versions(members));
        all.addAll(FeatureLevelCheck.of(members));
        all.addAll(StandbyCheck.of(members));
        all.add(ClusterTimeCheck.clocks(members));
        all.add(alarms());
        all.add(new PeerCheck(members).tolerance(voters));
        all.addAll(authentication());
        if (!StandbyCheck.isStandby(members)) {
            all.add(backup());
        }
        all.addAll(masterKeys());
        all.addAll(backupSettings());
        all.addAll(SpaceCheck.quotas(members));
        for (MemberReport memberReport : members) {
            memberReport.status().ifPresent(status -> {
                if (memberReport.metrics().all().isEmpty()) {
                    all.add(Finding.about("metrics", memberReport.name())
                            .warning(
                                    "its metrics could not be read, so most of its checks were not made",
                                    "run `ctl doctor` again; if this finding stays, check whether the member is"
                                            + " overloaded"));
                    return;
                }
                all.add(sync(memberReport));
                all.add(new PeerCheck(members).links(memberReport));
                all.add(encryption(memberReport));
                all.add(ApplyCheck.lag(memberReport));
                all.addAll(new PeerCheck(members).behind(memberReport));
                all.add(ApplyCheck.of(memberReport));
                all.addAll(SpaceCheck.memory(memberReport));
                all.addAll(ClusterTimeCheck.of(memberReport));
                all.addAll(certificates(memberReport));
                all.addAll(SpaceCheck.disks(memberReport, status));
            });
        }
        all.addAll(WorkloadCheck.of(members, now));
        return all;
    }

    /// Returns whether a new leader has not finished its first round of backups, and nothing has
    /// failed yet. The finding about the backup will then change within seconds.
    boolean awaitsFirstBackup() {
        return leader().map(MemberReport::metrics)
                .filter(each -> Stream.of(RESTORABLE, BACKUP_FAILING, "althing_backup_stopped")
                        .allMatch(each::isZero))
                .isPresent();
    }

    private List<MemberStatus> statuses() {
        return members.stream()
                .flatMap(memberReport -> memberReport.status().stream())
                .toList();
    }

    private Finding alarms() {
        List<String> errors = statuses().stream()
                .flatMap(each -> each.errors().stream())
                .map(String::strip)
                .filter(each -> each.contains("alarm:"))
                .distinct()
                .toList();
        return errors.isEmpty()
                ? noAlarm()
                : ALARMS.failed(
                        "an alarm is raised: " + String.join("; ", errors),
                        "NOSPACE means that a disk or the quota of etcd's keys is full: follow the advice of the"
                                + " checks `disk`, `disk-space` and `size`, and the alarm clears by itself. If none"
                                + " reports a problem, a client has raised the alarm: run `ctl alarm disarm`."
                                + " CORRUPT means that a member's data differs: the leader's log names the member"
                                + " in event=state_differs. Run `ctl member replace` for that member");
    }

    private Finding noAlarm() {
        if (members.stream().noneMatch(MemberReport::knowsLeader)) {
            return ALARMS.unknown(
                    "without a leader, no alarm can be raised", "follow the advice of the check `leader`");
        }
        return leader().filter(each -> each.metrics().isZero("althing_state_check_enabled"))
                .map(each -> ALARMS.unknown(
                        "no alarm is raised, but the leader " + each.name()
                                + " does not compare the members' data, so a difference would go unnoticed",
                        "start the members without --corrupt-check-time 0"))
                .orElse(ALARMS.ok("no alarm is raised"));
    }

    private Optional<MemberReport> leader() {
        return members.stream()
                .filter(each -> each.status().filter(MemberStatus::isLeader).isPresent())
                .findFirst();
    }

    private List<Finding> authentication() {
        if (isAuthOn.isEmpty()) {
            return List.of(AUTH.unknown(
                    "it is not known whether authentication is enabled",
                    "run `ctl doctor` again when the cluster has a leader"));
        }
        List<Finding> all = new ArrayList<>();
        // Without a certificate and without an unencrypted public address, members listen only on loopback.
        boolean isOpen = members.stream()
                .flatMap(each -> Stream.of(PLAINTEXT_LISTENER, CERTIFICATE_END)
                        .map(metric -> each.metrics().with(metric, "side=\"client\"")))
                .anyMatch(samples -> !samples.isEmpty());
        if (isOpen && !isAuthOn.get()) {
            all.add(AUTH.warning(
                    "authentication is disabled: every client has all permissions",
                    "create the user root with `ctl user add root` and `ctl user grant-role root"
                            + " root`, then run `ctl auth enable`"));
        }
        if (members.stream()
                .anyMatch(each -> each.isComplete() && each.metrics().isPartial())) {
            all.add(Finding.about("permission", CLUSTER)
                    .unknown(
                            "master keys were not checked, nor were the services, topics, consumers and limits"
                                    + " outside your own team",
                            "log in as a user with READ on the key althing/metrics, such as root; the members must"
                                    + " run with --enable-grpc-gateway"));
        }
        var anonymous =
                AnonymousAccess.of(members.stream().map(MemberReport::metrics).toList());
        if (isAuthOn.get() && !anonymous.byProtocol().isEmpty()) {
            all.add(anonymous.finding());
        }
        return all;
    }

    /// Reports master keys that are wrong or missing at a member, and members whose keys differ.
    private List<Finding> masterKeys() {
        List<Finding> all = new ArrayList<>();
        Map<String, List<String>> membersByKey = new TreeMap<>();
        for (MemberReport member : members) {
            MetricsSample metrics = member.metrics();
            for (String labels : metrics.with("althing_master_key_unusable", "").keySet()) {
                all.add(Finding.about("master-key", member.name())
                        .failed(
                                "its master key " + MetricsSample.valueOf(labels, "master_key")
                                        + " is wrong or missing, so it cannot decrypt data of "
                                        + MetricsSample.valueOf(labels, "needed_by"),
                                "copy that key from another member or from your own copy into the file of"
                                        + " --secret-keys; event=master_key_unusable in its log has the details"));
            }
            String name = metrics.label(CURRENT_KEY, "master_key");
            if (!name.isEmpty()) {
                String fingerprint = metrics.label(CURRENT_KEY, "fingerprint");
                membersByKey
                        .computeIfAbsent(
                                fingerprint.isEmpty() ? name : name + " with the fingerprint " + fingerprint,
                                _ -> new ArrayList<>())
                        .add(member.name());
            } else if (metrics.isZero(CURRENT_KEY)) {
                all.add(Finding.about("master-key", member.name())
                        .unknown("it has not checked its master key yet", "run `ctl doctor` again in a few seconds"));
            } else if (member.isComplete() && !metrics.isPartial() && !metrics.isZero("althing_caught_up")) {
                // A member reports its key only after it has caught up.
                membersByKey
                        .computeIfAbsent("no master key", _ -> new ArrayList<>())
                        .add(member.name());
            }
        }
        if (members.stream().anyMatch(each -> each.metrics().sum("althing_kubernetes_unencrypted_secrets_total") > 0)) {
            all.add(MASTER_KEY.warning(
                    "Kubernetes Secrets were stored without encryption, because a member has no master key",
                    "start all members with --secret-keys, and write the Secrets again"));
        }
        if (membersByKey.size() > 1) {
            List<String> groups = new ArrayList<>();
            membersByKey.forEach((key, names) -> groups.add(key + " at " + String.join(", ", names)));
            all.add(MASTER_KEY.failed(
                    "the members have different master keys: " + String.join("; ", groups),
                    "give all members the same file for --secret-keys; after a change, wait a minute and run"
                            + " `ctl doctor` again"));
        }
        return all;
    }

    private static Finding encryption(MemberReport memberReport) {
        var topic = Finding.about("encryption", memberReport.name());
        Set<String> urls = new TreeSet<>();
        memberReport
                .metrics()
                .with(PLAINTEXT_LISTENER, "")
                .keySet()
                .forEach(labels -> urls.add(labels.replaceFirst(".*url=\"([^\"]+)\".*", "$1")));
        return urls.isEmpty()
                ? topic.ok("all addresses other than loopback use TLS")
                : topic.warning(
                        "it listens without TLS on " + String.join(", ", urls),
                        "others on the network can read and change this traffic; enable TLS (see"
                                + " docs/operate/tls.md), or listen only on loopback");
    }

    private static Finding sync(MemberReport memberReport) {
        var topic = Finding.about("disk", memberReport.name());
        MetricsSample metrics = memberReport.metrics();
        // A member of an earlier version reports only all syncs since its start.
        boolean isRecent = metrics.has(RECENT_SYNCS);
        long count = isRecent ? (long) metrics.sum(RECENT_SYNCS) : metrics.count(SYNCS, "");
        OptionalDouble slow = isRecent
                ? OptionalDouble.of(metrics.sum("althing_journal_recent_sync_p99_seconds"))
                : metrics.quantile(SYNCS, "", 0.99);
        // A few fast syncs show that the disk can be fast. A few slow ones may be those of the start.
        boolean isFast = isRecent && count > 0 && slow.orElseThrow() <= SYNC_WARNING_SECONDS;
        if (!isFast && (count < SYNCS_MIN || slow.isEmpty())) {
            return topic.unknown(
                    "there were too few syncs to measure the disk: " + count,
                    "run `ctl doctor` again after the cluster has served some writes");
        }
        double seconds = slow.getAsDouble();
        String text = "the 99th percentile of its " + (isRecent ? "latest " : "") + count + " syncs is "
                + MetricsSample.time(seconds);
        String tooSlow =
                "the disk is too slow: " + text + ", and should be below " + MetricsSample.time(SYNC_WARNING_SECONDS);
        String advice = "move the data directory to a faster disk that has no other load, such as NVMe"
                + " with power-loss protection; `ctl check perf` measures the effect";
        if (seconds > SYNC_FAILED_SECONDS) {
            return topic.failed(tooSlow, advice);
        }
        return seconds > SYNC_WARNING_SECONDS ? topic.warning(tooSlow, advice) : topic.ok(text);
    }

    private List<Finding> certificates(MemberReport memberReport) {
        var topic = Finding.about("certificate", memberReport.name());
        List<Finding> all = new ArrayList<>();
        memberReport.metrics().with(CERTIFICATE_END, "").forEach((labels, seconds) -> {
            String side = labels.replaceAll("side=|\"", "");
            Duration left = Duration.between(now, Instant.ofEpochSecond(seconds.longValue()));
            String text = "the certificate for " + side
                    + (left.isNegative() ? "s has expired" : "s expires in " + left.toDays() + " days");
            String first = memberReport.metrics().with(CHAIN_END, labels).entrySet().stream()
                    .filter(each -> each.getValue() - now.getEpochSecond() < CERTIFICATE_WARNING.toSeconds())
                    .map(each -> MetricsSample.valueOf(each.getKey(), "subject"))
                    .collect(Collectors.joining("; "));
            String advice = "renew these certificates of its chain and its authorities, or remove an authority that is"
                    + " not needed: " + first + ". The member reloads those for clients and peers without a restart";
            if (left.compareTo(CERTIFICATE_FAILED) < 0) {
                all.add(topic.failed(text, advice));
            } else if (left.compareTo(CERTIFICATE_WARNING) < 0) {
                all.add(topic.warning(text, advice));
            } else {
                all.add(topic.ok(text));
            }
        });
        return all;
    }

    /// Reports members that would write no backup, or an unencrypted one, as the leader.
    private List<Finding> backupSettings() {
        String name = "althing_backup_encrypted";
        String unencrypted = names(metrics -> metrics.has(name) && metrics.sum(name) == 0);
        // A member without a status, such as one that has withdrawn, shows only a few of its metrics.
        String without = members.stream()
                .filter(member -> member.status().isPresent())
                .filter(member ->
                        !member.metrics().all().isEmpty() && !member.metrics().has(name))
                .map(MemberReport::name)
                .collect(Collectors.joining(", "));
        List<Finding> all = new ArrayList<>();
        if (!unencrypted.isEmpty()) {
            all.add(BACKUP_SETTINGS.warning(
                    "backups are not encrypted, because there is no master key at " + unencrypted,
                    "a reader of them gets all data and password hashes; start all members with --secret-keys"));
        }
        if (!without.isEmpty() && !names(metrics -> metrics.has(name)).isEmpty()) {
            all.add(BACKUP_SETTINGS.warning(
                    "no backups are made while one of these members is the leader: " + without,
                    "start all members with the same --backup-to"));
        }
        return all;
    }

    private String names(Predicate<MetricsSample> isMeant) {
        return members.stream()
                .filter(member -> isMeant.test(member.metrics()))
                .map(MemberReport::name)
                .collect(Collectors.joining(", "));
    }

    private Finding backup() {
        if (members.stream().anyMatch(MemberReport::isComplete)
                && names(metrics -> metrics.has(RESTORABLE)).isEmpty()) {
            return BACKUP.warning(
                    "no member makes backups",
                    "start every member with the same --backup-to (see docs/operate/backup.md)");
        }
        return leader().filter(each -> each.metrics().has(RESTORABLE))
                .map(this::backup)
                .orElse(BACKUP.unknown(
                        "no leader reports the newest moment that can be restored",
                        "`ctl backup list` shows that moment without a running cluster"));
    }

    private Finding backup(MemberReport leader) {
        var topic = Finding.about("backup", leader.name());
        long seconds = (long) leader.metrics().sum(RESTORABLE);
        // Use the leader's clock. If the local clock is behind, an old backup would look new.
        Duration age =
                Duration.between(Instant.ofEpochSecond(seconds), now.plusMillis((long) leader.clockOffsetMillis()));
        if (leader.metrics().sum("althing_backup_stopped") > 0) {
            return topic.failed(
                    "backups have stopped, because the backup has writes that this cluster lacks",
                    "restore the backup, or move it away to keep the cluster's data (see docs/operate/backup.md)");
        }
        String unseen = names(metrics -> metrics.sum("althing_backup_unseen") > 0);
        String problem;
        if (seconds == 0) {
            problem = "the leader has found no backup that can be restored";
        } else if (age.compareTo(BACKUP_WARNING) > 0) {
            problem = "the backup is out of date: the newest moment that can be restored was " + age.toMinutes()
                    + " min ago";
        } else if (leader.metrics().sum(BACKUP_FAILING) > 0) {
            problem = "backups are failing: the newest moment that can be restored was " + age.toSeconds() + " s ago";
        } else if (!unseen.isEmpty()) {
            return topic.failed(
                    "its backups may be lost with its machine, because these members do not see them: " + unseen,
                    "let --backup-to name one folder or bucket that all members share, and check the mounts");
        } else {
            return topic.ok("the newest moment that can be restored was " + age.toSeconds() + " s ago");
        }
        return topic.warning(
                problem,
                "search its log for event=backup_failed to find the cause; `ctl backup verify`"
                        + " checks the existing backups");
    }
}
