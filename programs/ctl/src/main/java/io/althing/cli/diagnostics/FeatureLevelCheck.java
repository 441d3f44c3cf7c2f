package io.althing.cli.diagnostics;

import io.althing.client.admin.MemberStatus;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Reports the cluster's feature level, or the members that prevent it from rising. The feature
/// level determines which stored formats and operations the cluster may use.
///
/// The metrics of any one member contain the levels of all members, including those that are down
/// or run a build without these metrics.
final class FeatureLevelCheck {
    private static final String CHECK = "feature-level";
    private static final String MEMBERS = "althing_member_feature_level";
    private static final String SUPPORTED = "althing_feature_level_max";
    private static final String PROGRAM = "althing_program_feature_level";

    private static final Finding.Topic VERSIONS = Finding.about("versions", "cluster");

    private FeatureLevelCheck() {}

    /// Returns the findings. The list is empty if no member reports feature levels.
    static List<Finding> of(List<MemberReport> members) {
        return members.stream()
                .map(MemberReport::metrics)
                .filter(metrics -> metrics.has(MEMBERS))
                // Use the metrics with the highest levels, because a lagging member may not know of an upgrade yet.
                .max(Comparator.comparingDouble(metrics -> metrics.sum(MEMBERS)))
                .map(FeatureLevelCheck::of)
                .orElse(List.of());
    }

    private static List<Finding> of(MetricsSample metrics) {
        long inUse = (long) metrics.sum("althing_feature_level");
        Map<String, Double> levels = metrics.with(MEMBERS, "");
        long highest = Collections.max(levels.values()).longValue();
        List<Finding> behind = levels.entrySet().stream()
                .filter(each -> each.getValue() < highest)
                .map(each -> Finding.about(CHECK, name(each.getKey()))
                        .warning(
                                "it holds the cluster at feature level " + inUse
                                        + ", although other members support level " + highest,
                                "upgrade the member, or raise its --feature-level-max; if it has never run,"
                                        + " start it or remove it"))
                .toList();
        return behind.isEmpty()
                ? List.of(Finding.about(CHECK, "cluster").ok("it uses feature level " + inUse))
                : behind;
    }

    /// Reports a member that cannot serve at the cluster's level. It usually refuses to start, but it
    /// runs and waits if its machine has gone back to a moment before the upgrade.
    static Optional<Finding> outdated(MemberReport member, List<MemberReport> all) {
        long supported = (long) member.metrics().sum(SUPPORTED);
        long inUse = all.stream()
                .mapToLong(each -> (long) each.metrics().sum("althing_feature_level"))
                .max()
                .orElse(0);
        return member.metrics().has(SUPPORTED) && supported < inUse
                ? Optional.of(Finding.about("answers", member.name())
                        .failed(
                                "it cannot serve, because it supports only feature level " + supported
                                        + ", and the cluster uses level " + inUse,
                                "restart it with the version of the other members, and without"
                                        + " --feature-level-max; the cluster can no longer go back"))
                : Optional.empty();
    }

    /// Compares the members' versions of Althing, and then their versions of etcd's API.
    static Finding versions(List<MemberReport> members) {
        Map<Long, List<MemberReport>> byLevel = members.stream()
                .filter(MemberReport::isComplete)
                .collect(
                        Collectors.groupingBy(each -> programLevel(each.metrics()), TreeMap::new, Collectors.toList()));
        if (byLevel.size() <= 1) {
            return apiVersions(members);
        }
        String groups = byLevel.entrySet().stream()
                .map(each -> each.getKey() + " (" + MemberReport.names(each.getValue()) + ")")
                .collect(Collectors.joining(", "));
        return VERSIONS.warning(
                "the members run different versions of Althing, which support these feature levels: " + groups,
                "finish the upgrade or the rollback, one member at a time (see docs/operate/upgrade.md)");
    }

    /// Returns the highest feature level of a member's version, which `--feature-level-max` does
    /// not change. Versions 1.0 and 1.1 do not report it, but 1.1 declares a metric that 1.0 lacks.
    private static long programLevel(MetricsSample metrics) {
        if (metrics.has(PROGRAM)) {
            return (long) metrics.sum(PROGRAM);
        }
        return metrics.declared().contains("althing_datacenter_stopped") ? 2 : 1;
    }

    private static Finding apiVersions(List<MemberReport> members) {
        Map<String, List<String>> byVersion = members.stream()
                .filter(memberReport -> memberReport
                        .status()
                        .filter(each -> !each.version().isEmpty())
                        .isPresent())
                .collect(Collectors.groupingBy(
                        memberReport ->
                                memberReport.status().map(MemberStatus::version).orElse(""),
                        Collectors.mapping(MemberReport::name, Collectors.toList())));
        if (byVersion.isEmpty()) {
            return VERSIONS.unknown("no member reports its version", "start the members");
        }
        if (byVersion.size() == 1) {
            int count = byVersion.values().iterator().next().size();
            return VERSIONS.ok((count == members.size() ? "all members" : count + " of " + members.size() + " members")
                    + " serve etcd's API in version " + String.join("", byVersion.keySet()));
        }
        return VERSIONS.warning(
                "the members serve different versions of etcd's API: " + byVersion,
                "upgrade the older members one at a time; new features become available when"
                        + " all members have them");
    }

    /// Extracts the member's name from the labels of a sample. Returns the id for a member that has
    /// never started and therefore has no name.
    private static String name(String labels) {
        String name = labels.replaceFirst(".*name=\"(.*)\"", "$1");
        return name.isEmpty() ? labels.replaceFirst("server_id=\"(\\w+)\".*", "$1") : name;
    }
}
