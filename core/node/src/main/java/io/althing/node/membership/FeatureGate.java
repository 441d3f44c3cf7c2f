package io.althing.node.membership;

import io.althing.node.MemberOptions;
import io.althing.raft.Raft;
import io.althing.raft.RaftRole;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MembershipState;
import io.althing.store.command.Command;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.ModuleRejection;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Raises the cluster's feature level once all members support a higher one, while this member
/// leads; publishes the level and the state machine modules of this member; and refuses what a member
/// does not support. Instance methods belong to the executor of consensus.
public final class FeatureGate {
    private static final long RETRY_NANOS = 1_000_000_000L;

    private final Raft raft;
    private final Supplier<MembershipState> membership;

    private final ClusterMembership clusterMembership;
    private final List<Integer> modules;

    private final Consumer<Command> write;
    private @Nullable Command proposed;
    private long proposedNanos;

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

    public void tick(long nowNanos) {
        MembershipState now = membership.get();
        int common = now.commonFeatureLevel();
        MemberRecord self = now.member(raft.status().self().value());
        MembershipChange.Publish pending = clusterMembership.pendingPublication(modules);
        if (common > now.featureLevel() && raft.status().role() == RaftRole.LEADER) {
            propose(new Command.RaiseFeatureLevel(common), nowNanos);
        } else if (self != null && pending != null && self.directory().equals(pending.directory())) {
            // After a restart in an idle cluster, no applied entry causes the publication.
            propose(pending, nowNanos);
        } else if (self != null && self.hasStarted() && !self.modules().equals(modules)) {
            propose(
                    new MembershipChange.Publish(
                            self.id(),
                            self.name(),
                            self.peerUrls(),
                            self.clientUrls(),
                            self.directory(),
                            self.featureLevel(),
                            modules),
                    nowNanos);
        }
    }

    /// The same change is repeated only after a while.
    private void propose(Command change, long nowNanos) {
        if (!change.equals(proposed) || nowNanos - proposedNanos >= RETRY_NANOS) {
            proposed = change;
            proposedNanos = nowNanos;
            write.accept(change);
        }
    }

    /// Whether a new cluster is still to reach the level that its started members support. Until then
    /// it refuses requests that need that level.
    public static boolean isPending(MembershipState membershipState) {
        var members = membershipState.members().values();
        return membershipState.featureLevel() == FeatureLevel.FIRST
                && !members.isEmpty()
                && members.stream()
                        .filter(member -> member.hasStarted() && membershipState.member(member.id()) != null)
                        .allMatch(member -> member.featureLevel() > FeatureLevel.FIRST);
    }

    /// Why a command must not be written into the log, as some member does not support it; null if
    /// it may. A member stops when it meets an unknown command.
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

    /// Why a member must not take part in a cluster of this feature level; null if it may.
    public static @Nullable String refusal(int featureLevel, MemberOptions options) {
        return featureLevel <= options.featureLevelMax()
                ? null
                : "the cluster of member " + options.self() + " (" + options.name() + ") uses feature level "
                        + featureLevel + ", and this program, or its --feature-level-max, goes to "
                        + options.featureLevelMax() + " only: run a version that the others run";
    }
}
