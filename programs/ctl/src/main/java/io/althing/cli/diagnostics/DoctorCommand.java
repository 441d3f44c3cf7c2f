package io.althing.cli.diagnostics;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.diagnostics.address.AddressProbe;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.ClusterMember;
import io.althing.client.error.AlthingException;
import io.althing.client.error.UnavailableException;
import io.althing.client.standby.Standbys;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// The command `doctor`. It checks every member, and shows the problems and what to do about them.
public final class DoctorCommand extends CtlCommand {
    private static final int WARNINGS = 3;
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    /// The first backup takes two rounds, which are 10 s apart by default.
    private static final Duration FIRST_BACKUP_WAIT = Duration.ofSeconds(30);

    private final Argument<Boolean> isAll = flag("-a,--all", "also show checks without problems");

    @Override
    public Integer call() {
        ClusterDiagnosis diagnosis = diagnoseAfterFirstBackup();
        List<Finding> findings = new ArrayList<>(diagnosis.findings());
        if (diagnosis.isAuthOn().isPresent() && RolesCheck.appliesTo(diagnosis.members())) {
            try (Althing althing = commonOptions.connect(AlthingOptions::lazily)) {
                findings.addAll(RolesCheck.of(althing.access()));
            }
        }
        findings.addAll(addressFindings(diagnosis.members()));
        if (commonOptions.isStructured()) {
            findings.forEach(each -> commonOptions.print(Json.of("grade", name(each))
                    .with("check", each.check())
                    .with("subject", each.subject())
                    .with("finding", each.text())
                    .with("advice", each.advice())));
        } else {
            show(findings);
        }
        Finding.Grade worst = findings.stream()
                .map(Finding::grade)
                .max(Finding.Grade::compareTo)
                .orElse(Finding.Grade.OK);
        return switch (worst) {
            case OK -> 0;
            case UNKNOWN, WARNING -> WARNINGS;
            case FAILED -> 1;
        };
    }

    /// Operators run `doctor` right after a start. It is then too early to say whether backups work,
    /// and both a warning and a success would mislead.
    private ClusterDiagnosis diagnoseAfterFirstBackup() {
        ClusterDiagnosis diagnosis = diagnose();
        if (diagnosis.awaitsFirstBackup() && !commonOptions.isStructured()) {
            commonOptions.printNote(
                    "waiting up to " + FIRST_BACKUP_WAIT.toSeconds() + " s for the leader's first backup");
        }
        long endNanos = System.nanoTime() + FIRST_BACKUP_WAIT.toNanos();
        while (diagnosis.awaitsFirstBackup() && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            diagnosis = diagnose();
        }
        return diagnosis;
    }

    private ClusterDiagnosis diagnose() {
        List<ClusterMember> members = members();
        try (MemberHttpClient memberHttpClient = new MemberHttpClient(commonOptions)) {
            List<MemberReport> memberReports = MemberReport.fetchAll(commonOptions, memberHttpClient, members);
            // Without a leader, the request would only wait for its timeout.
            boolean hasLeader = memberReports.stream().anyMatch(MemberReport::knowsLeader);
            int voters = countVoters(members, memberReports);
            return new ClusterDiagnosis(
                    memberReports, hasLeader ? isAuthOn() : Optional.empty(), voters, Instant.now());
        }
    }

    /// As in etcd, the list of members shows an added member as a voter before its first start.
    /// That member does not vote yet, so the members' own count is lower.
    private static int countVoters(List<ClusterMember> members, List<MemberReport> reports) {
        int listed = (int) members.stream().filter(each -> !each.isLearner()).count();
        return reports.stream()
                .flatMap(each -> each.metrics().with("althing_members", "role=\"voter\"").values().stream())
                .mapToInt(counted -> Math.min(listed, counted.intValue()))
                .max()
                .orElse(listed);
    }

    /// Connects to the addresses that the members advertise, and returns one finding for each
    /// member that has responded. There are none from members of version 1.1, or without the console.
    private List<Finding> addressFindings(List<MemberReport> members) {
        // If no member has responded, their advertised addresses may be the cause.
        boolean hasResponse = members.stream().anyMatch(each -> each.status().isPresent());
        if (hasResponse && members.stream().noneMatch(MemberReport::knowsLeader)) {
            // The request needs a leader to check its login, and would only wait for its timeout.
            return List.of();
        }
        try (var client = new MemberHttpClient(commonOptions)) {
            for (String endpoint : commonOptions.addresses()) {
                try {
                    var probes = client.console(endpoint, "/ui/addresses")
                            .get("addresses")
                            .valueStream()
                            .map(each -> new AddressProbe(
                                    each.get("member").asText(),
                                    each.get("port").asText(),
                                    each.get("network").asText(),
                                    each.get("host").asText(),
                                    each.get("number").asInt()))
                            .toList();
                    return PeerCheck.addresses(AddressProbe.run(probes, commonOptions.timeout()));
                } catch (IOException _) {
                    // The check `answers` reports a member that does not respond. Ask the next one.
                }
            }
        }
        return List.of();
    }

    private List<ClusterMember> members() {
        try {
            return MemberReport.members(commonOptions);
        } catch (UnavailableException e) {
            // A standby without its first copy answers nothing but its status.
            if (standbyProgress().filter(each -> !each.hasData()).orElse(null) instanceof Standbys.Progress progress) {
                throw CommandFailure.failed("this standby has no data yet, so it cannot be checked: "
                        + (progress.problem().isEmpty()
                                ? "its first copy is on the way"
                                : EscapedText.line(progress.problem()))
                        + "; see `ctl standby status`");
            }
            throw e;
        }
    }

    private Optional<Standbys.Progress> standbyProgress() {
        try (Althing althing = commonOptions.connect(options -> options.lazily().timeout(STATUS_TIMEOUT))) {
            return althing.standbys().status().await().progress();
        } catch (AlthingException _) {
            return Optional.empty();
        }
    }

    private Optional<Boolean> isAuthOn() {
        try (Althing althing = commonOptions.connect(AlthingOptions::lazily)) {
            return Optional.of(althing.access().status().await().isEnabled());
        } catch (AlthingException e) {
            return Optional.empty();
        }
    }

    private static String name(Finding finding) {
        return finding.grade().name().toLowerCase(Locale.ROOT);
    }

    private void show(List<Finding> findings) {
        List<Finding> shown = findings.stream()
                .filter(each -> isAll.get() || each.grade() != Finding.Grade.OK)
                .sorted((one, other) -> other.grade().compareTo(one.grade()))
                .toList();
        if (!shown.isEmpty()) {
            try (TextTable textTable = commonOptions.table("", "CHECK", "OF", "FINDING")) {
                shown.forEach(
                        each -> textTable.row(name(each), each.check(), EscapedText.cell(each.subject()), each.text()));
            }
            commonOptions.print("");
            shown.stream()
                    .filter(each -> !each.advice().isEmpty())
                    .map(each -> each.check() + ": " + each.advice())
                    .distinct()
                    .forEach(commonOptions::print);
        }
        long well = findings.stream()
                .filter(each -> each.grade() == Finding.Grade.OK)
                .count();
        commonOptions.print(well + " of " + findings.size() + " checks found no problem"
                + (isAll.get() ? "" : "; --all shows them"));
    }
}
