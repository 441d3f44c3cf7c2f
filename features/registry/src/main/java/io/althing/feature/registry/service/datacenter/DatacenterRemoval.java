package io.althing.feature.registry.service.datacenter;

import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.node.Member;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// Removes the copies of data centres that are not followed any more. Used by one thread.
final class DatacenterRemoval {
    /// While an operator restarts one member after the other, they have different settings.
    static final Duration KEPT = Duration.ofHours(1);

    private static final System.Logger LOG = System.getLogger(DatacenterRemoval.class.getName());

    private final Member member;
    private final Set<String> followed;
    private final Duration kept;
    private final CopyWriter writer;

    /// @param followed the names in the settings of this member
    /// @param kept how long a copy stays after its last confirmation
    DatacenterRemoval(Member member, Set<String> followed, Duration kept) {
        this.member = member;
        this.followed = followed;
        this.kept = kept;
        this.writer = new CopyWriter(member);
    }

    /// To be called now and then while this member leads.
    void run() throws InterruptedException {
        for (Registered<Datacenter> each : new DatacentersView(member.store()).all()) {
            Datacenter datacenter = each.value();
            boolean isOld = datacenter.ageMillis(System.currentTimeMillis()) > kept.toMillis();
            if (isOld && !followed.contains(datacenter.name()) && remove(each)) {
                LOG.log(
                        System.Logger.Level.INFO,
                        "event=datacenter_removed datacenter={0} reason=\"not in --follow-datacenters\"",
                        datacenter.name());
            }
        }
    }

    private boolean remove(Registered<Datacenter> known) throws InterruptedException {
        Datacenter datacenter = known.value();
        List<RegistryOperation> deletions =
                RegistryLocation.copyOf(datacenter.name()).view(member.store()).nodes().stream()
                        .<RegistryOperation>map(node ->
                                new RegistryOperation.DeleteNode(node.value().name(), RegistryOperation.ANY))
                        .toList();
        return writer.write(known, datacenter, deletions) && writer.forget(datacenter.name());
    }
}
