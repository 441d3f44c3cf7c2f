package io.althing.node.membership;

import io.althing.node.MemberOptions;
import io.althing.raft.Raft;
import io.althing.raft.RaftRole;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MembershipState;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.ModuleRejection;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps the cluster from using anything that one of its members does not support, as during a
/// rolling upgrade. A *feature level* is a version of the commands and the stored format. This
/// class has three tasks:
///
/// - It publishes this member's feature level and state machine modules.
/// - On the leader, it raises the cluster's feature level once all members support a higher one.
/// - It refuses commands that need a higher level, or a module that a member lacks.
///
/// The instance methods are used on the core thread only, unless noted.
public final class FeatureGate {
    private static final long RETRY_NANOS = 1_000_000_000L;

    private final Raft raft;
    private final Supplier<MembershipState> membership;

    private final ClusterMembership clusterMembership;
    private final List<Integer> modules;

    private final Consumer<Command> write;
    private @Nullable Command proposed;
    private long proposedNanos;
    private volatile boolean hasPublicationFailed;

    public FeatureGate(
            Raft raft,
            Supplier<MembershipState> membership,
            ClusterMembership clusterMembership,
            StateMachineModules modules,
            Consumer<Command> write) {
        this.clusterMembership = clusterMembership;
        this.raft = raft;
        this.membership = membership;
        this.modules = modules.numbers();
        this.write = write;
    }

    /// Notes that the write which publishes this member's details has failed, for example with a
    /// timeout. [#tick] then repeats the write until the details are stored. Thread-safe.
    public void publicationFailed() {
        hasPublicationFailed = true;
    }

    public void tick(long nowNanos) {
        MembershipState now = membership.get();
        int common = now.commonFeatureLevel();
        MemberRecord self = now.member(raft.status().self().value());
        MembershipChange.Publish pending = clusterMembership.pendingPublication(modules);
        if (common > now.featureLevel() && raft.status().role() == RaftRole.LEADER) {
            propose(new Command.RaiseFeatureLevel(common), nowNanos);
        } else if (pending != null
                && (hasPublicationFailed || self != null && self.directory().equals(pending.directory()))) {
            // Publish this member's details from the periodic tick too. After a restart in an idle cluster, no
            // entry is applied that would trigger it.
            propose(pending, nowNanos);
        }
    }

    /// Proposes a change, unless the same change was proposed less than a second ago.
    private void propose(Command change, long nowNanos) {
        if (!change.equals(proposed) || nowNanos - proposedNanos >= RETRY_NANOS) {
            proposed = change;
            proposedNanos = nowNanos;
            write.accept(change);
        }
    }

    /// Returns whether a new cluster has yet to raise its feature level (the version of commands
    /// and stored data) to the one that its started members support. Until then, it refuses
    /// requests that need that level.
    public static boolean isPending(MembershipState membershipState) {
        var members = membershipState.members().values();
        return membershipState.featureLevel() == FeatureLevel.FIRST
                && !members.isEmpty()
                && members.stream()
                        .filter(member -> member.hasStarted() && membershipState.member(member.id()) != null)
                        .allMatch(member -> member.featureLevel() > FeatureLevel.FIRST);
    }

    /// Returns a refusal if some member could not apply the command, or null if the command may be
    /// written to the log. A member would stop at a command that it does not know.
    public static @Nullable ModuleRejection refusal(
            Command command, MembershipState membershipState, StateMachineModules modules) {
        return switch (command.unwrap()) {
            case Command.ModuleRequest request -> refusal(request, membershipState, modules);
            case Command.Batch(var commands) -> {
                ModuleRejection refusal = null;
                for (Command each : commands) {
                    refusal = refusal == null ? refusal(each, membershipState, modules) : refusal;
                }
                yield refusal;
            }
            case AuthChange change
            when change.featureLevel() > membershipState.featureLevel() ->
                new ModuleRejection("a permission that names its features needs feature level " + change.featureLevel()
                        + " and the cluster uses " + membershipState.featureLevel()
                        + ": upgrade all members first, or raise their --feature-level-max; `ctl doctor` names them");
            default -> null;
        };
    }

    private static @Nullable ModuleRejection refusal(
            Command.ModuleRequest request, MembershipState membershipState, StateMachineModules modules) {
        StateMachineModule module = modules.find(request.module());
        if (module == null) {
            return new ModuleRejection("this member does not have state machine module " + request.module()
                    + ": add it to the class path of all members");
        }
        int level = module.featureLevel(request);
        if (level > membershipState.featureLevel()) {
            return new ModuleRejection("this request to state machine module " + module.name() + " needs feature level "
                    + level + " and the cluster uses " + membershipState.featureLevel()
                    + ": upgrade all members first, or raise their --feature-level-max; `ctl doctor` names them");
        }
        MemberRecord lacking = membershipState.memberWithoutModule(module.number());
        return lacking == null
                ? null
                : new ModuleRejection("member " + lacking.name() + " (" + Long.toHexString(lacking.id())
                        + ") does not have state machine module " + module.name()
                        + ": add it to the class path of that member and restart it");
    }

    /// Returns an error message if this member is too old for the cluster's feature level (the
    /// version of commands and stored data), and otherwise null.
    public static @Nullable String refusal(int featureLevel, MemberOptions options) {
        return featureLevel <= options.featureLevelMax()
                ? null
                : "the cluster of member " + options.self() + " (" + options.name() + ") uses feature level "
                        + featureLevel + ", and this program, or its --feature-level-max, goes to "
                        + options.featureLevelMax() + " only: run the others' version, without that flag";
    }
}
