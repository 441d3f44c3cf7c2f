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

/// The recent activity of one member, such as its slow requests and its most requested keys.
///
/// @param member the member's name
/// @param activity the member's response; empty if it did not respond
/// @param failure the reason why the member did not respond; empty if it did
record ActivityReport(String member, Optional<MemberActivity> activity, String failure) {
    /// A key counts as hot only if it gets at least one in this many of a member's requests. A
    /// rarer key may have been read just once.
    private static final int ONE_IN = 100;

    /// Requests the activity of every member of the cluster.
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

    /// The request rate of one key, summed over all members.
    ///
    /// @param perSecond the requests per second, averaged over the last one to two minutes
    /// @param writesPerSecond how many of those requests per second are writes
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
