package io.althing.cli.diagnostics;

import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.client.Althing;
import io.althing.client.admin.ClusterMember;
import io.althing.client.admin.MemberActivity;
import io.althing.client.admin.MemberActivity.HotKey;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import io.althing.client.kv.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The slow requests and hot keys of one member.
///
/// @param member its name
/// @param activity empty if the member did not respond
/// @param failure why it did not respond
record ActivityReport(String member, Optional<MemberActivity> activity, String failure) {
    /// A key with a smaller share of a member's requests is not hot: it may have been read once.
    private static final int ONE_IN = 100;

    /// Asks all members of the cluster.
    static List<ActivityReport> all(CommonOptions commonOptions) {
        return MemberReport.members(commonOptions).stream()
                .map(member -> of(commonOptions, member))
                .toList();
    }

    private static ActivityReport of(CommonOptions commonOptions, ClusterMember member) {
        String name = member.name().isEmpty() ? Long.toHexString(member.id()) : member.name();
        if (member.clientUrls().isEmpty()) {
            return new ActivityReport(name, Optional.empty(), "it has not been started yet");
        }
        try (Althing althing = commonOptions.connectTo(MemberReport.endpoint(commonOptions, member))) {
            return new ActivityReport(
                    name, Optional.of(althing.maintenance().activity().await()), "");
        } catch (AccessDeniedException _) {
            throw CommandFailure.failed(
                    "slow requests, hot keys and usage show the activity of other users, so they need the role root:"
                            + " log in with --user NAME as a user with this role");
        } catch (AlthingException e) {
            return new ActivityReport(name, Optional.empty(), CommandFailure.explain(e));
        }
    }

    /// A key with the requests of all members together.
    ///
    /// @param perSecond average of the last one to two minutes
    /// @param writesPerSecond share of these that are writes
    record HotKeyRate(Bytes key, double perSecond, double writesPerSecond) {
        private HotKeyRate plus(HotKeyRate other) {
            return new HotKeyRate(key, perSecond + other.perSecond, writesPerSecond + other.writesPerSecond);
        }

        long writesPercent() {
            return Math.round(100 * writesPerSecond / perSecond);
        }
    }

    /// Returns the keys with the most requests, over all members.
    static List<HotKeyRate> hottest(List<ActivityReport> members, int most) {
        Map<Bytes, HotKeyRate> all = new LinkedHashMap<>();
        for (ActivityReport each : members) {
            each.activity().ifPresent(activity -> {
                double seconds = Math.max(activity.countedOver().toSeconds(), 1);
                activity.hot().stream()
                        .filter(key -> key.requests() * ONE_IN >= activity.counted())
                        .forEach(key -> all.merge(key.key(), hot(key, seconds), HotKeyRate::plus));
            });
        }
        List<HotKeyRate> sorted = new ArrayList<>(all.values());
        sorted.sort(Comparator.comparingDouble(HotKeyRate::perSecond).reversed());
        return List.copyOf(sorted.subList(0, Math.min(most, sorted.size())));
    }

    private static HotKeyRate hot(HotKey key, double seconds) {
        double perSecond = key.requests() / seconds;
        return new HotKeyRate(key.key(), perSecond, perSecond * key.writesPercent() / 100);
    }
}
