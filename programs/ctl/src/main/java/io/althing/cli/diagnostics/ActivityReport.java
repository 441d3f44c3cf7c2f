package io.althing.cli.diagnostics;

import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.client.Althing;
import io.althing.client.admin.ClusterMember;
import io.althing.client.admin.MemberActivity;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import java.util.List;
import java.util.Optional;

/// The recent activity of one member, such as its slow requests.
///
/// @param member the member's name
/// @param activity the member's response; empty if it did not respond
/// @param failure the reason why the member did not respond; empty if it did
record ActivityReport(String member, Optional<MemberActivity> activity, String failure) {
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
                    "slow requests, subscribers and usage show the activity of other users, so they need the role root:"
                            + " log in with --user NAME as a user with this role, or see your own with `ctl load`");
        } catch (AlthingException e) {
            return new ActivityReport(name, Optional.empty(), CommandFailure.explain(e));
        }
    }
}
