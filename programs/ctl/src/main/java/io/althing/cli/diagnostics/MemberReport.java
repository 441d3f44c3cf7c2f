package io.althing.cli.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.client.Althing;
import io.althing.client.admin.ClusterMember;
import io.althing.client.admin.MemberStatus;
import io.althing.client.error.AlthingException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The state of one member at one moment, as far as it could be read.
///
/// @param name the member's name, or its id if it has never started
/// @param endpoint the address at which the member was contacted
/// @param failure the reason why the member did not respond; empty if it did
/// @param hasClock whether the member's clock could be compared with the local clock
/// @param clockOffsetMillis how far the member's clock is ahead of the local clock
/// @param clockErrorMillis the uncertainty of the offset: the true offset is within half of this
///     value in either direction
public record MemberReport(
        String name,
        String endpoint,
        Optional<MemberStatus> status,
        String failure,
        MetricsSample metrics,
        boolean hasClock,
        double clockOffsetMillis,
        double clockErrorMillis) {

    /// The endpoint of a member that has never started.
    public static final String NO_ENDPOINT = "-";

    private static final String ANOTHER_MEMBER = "another member, ";

    /// Requests the list of the cluster's members.
    static List<ClusterMember> members(CommonOptions commonOptions) {
        return commonOptions.lastKnownMembers();
    }

    /// Returns the first client URL that a member advertises. If it advertises none, returns the
    /// first of the endpoints.
    public static String endpoint(CommonOptions commonOptions, ClusterMember member) {
        return member.clientUrls().stream()
                .findFirst()
                .orElseGet(() -> commonOptions.addresses().getFirst());
    }

    /// Reads the state of each member at its advertised address. If that address is wrong, or if a
    /// password may not be sent there, one of the user's own endpoints may still lead to the member.
    static List<MemberReport> fetchAll(
            CommonOptions commonOptions, MemberHttpClient client, List<ClusterMember> members) {
        List<String> unadvertised = commonOptions.addresses().stream()
                .filter(given -> members.stream()
                        .flatMap(each -> each.clientUrls().stream().limit(1))
                        .noneMatch(url -> url.equals(given) || url.endsWith("://" + given)))
                .toList();
        return members.stream()
                .map(member -> fetch(commonOptions, client, member, unadvertised))
                .toList();
    }

    private static MemberReport fetch(
            CommonOptions commonOptions, MemberHttpClient client, ClusterMember member, List<String> unadvertised) {
        String name = member.name().isEmpty() ? Long.toHexString(member.id()) : member.name();
        if (member.clientUrls().isEmpty()) {
            return unreachable(name, NO_ENDPOINT, "it has not been started yet");
        }
        String advertised = endpoint(commonOptions, member);
        MemberReport report;
        try {
            report = fetch(commonOptions, client, member, name, advertised);
        } catch (CommandFailure e) {
            report = unreachable(name, advertised, String.valueOf(e.getMessage()));
        }
        // Another member at this address accepts connections, so only this report can show that fault.
        if (report.status.isPresent() || report.failure.startsWith(ANOTHER_MEMBER)) {
            return report;
        }
        return unadvertised.stream()
                .filter(given -> isServedBy(commonOptions, given, member))
                .findFirst()
                .map(given -> fetch(commonOptions, client, member, name, given))
                .orElse(report);
    }

    private static boolean isServedBy(CommonOptions commonOptions, String endpoint, ClusterMember member) {
        try (Althing althing = commonOptions.connectForDiagnosis(endpoint)) {
            return althing.maintenance().status().await().id() == member.id();
        } catch (AlthingException _) {
            return false;
        }
    }

    private static MemberReport fetch(
            CommonOptions commonOptions,
            MemberHttpClient memberHttpClient,
            ClusterMember member,
            String name,
            String endpoint) {
        MemberStatus status;
        try (Althing althing = commonOptions.connectForDiagnosis(endpoint)) {
            status = althing.maintenance().status().await();
        } catch (AlthingException e) {
            // A member that has withdrawn because of its disk, or that is blocked, still reports that in its metrics.
            MetricsSample remaining = memberHttpClient.publicMetrics(endpoint);
            return new MemberReport(
                    name, endpoint, Optional.empty(), CommandFailure.explainForMember(e), remaining, false, 0, 0);
        }
        if (status.id() != member.id()) {
            return unreachable(
                    name,
                    endpoint,
                    ANOTHER_MEMBER + Long.toHexString(status.id()) + ", listens at " + endpoint
                            + "; give each member its own --advertise-client-urls");
        }
        MetricsSample metricsSample;
        try {
            metricsSample = memberHttpClient.metrics(endpoint);
        } catch (IOException e) {
            metricsSample = MetricsSample.NONE;
        }
        if (ApplyCheck.isBlocked(metricsSample)) {
            return new MemberReport(name, endpoint, Optional.of(status), "", metricsSample, false, 0, 0);
        }
        long began = System.currentTimeMillis();
        try {
            JsonNode overview = memberHttpClient.console(endpoint, "/ui/cluster");
            long ended = System.currentTimeMillis();
            double offset = overview.get("now").asLong() - (began + ended) / 2.0;
            return new MemberReport(
                    name, endpoint, Optional.of(status), "", metricsSample, true, offset, ended - began + 1.0);
        } catch (IOException e) {
            return new MemberReport(name, endpoint, Optional.of(status), "", metricsSample, false, 0, 0);
        }
    }

    /// Returns whether the member has responded, and knows a leader.
    boolean knowsLeader() {
        return status.filter(each -> each.leader() != 0).isPresent();
    }

    /// Returns whether the member has responded with its status and its metrics.
    boolean isComplete() {
        return status.isPresent() && !metrics.all().isEmpty();
    }

    /// Joins the names of members for a message.
    static String names(List<MemberReport> members) {
        return String.join(", ", members.stream().map(MemberReport::name).toList());
    }

    public static MemberReport unreachable(String name, String endpoint, String why) {
        return new MemberReport(name, endpoint, Optional.empty(), why, MetricsSample.NONE, false, 0, 0);
    }
}
