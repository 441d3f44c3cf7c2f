package io.althing.feature.registry.service.datacenter;

import io.althing.node.Member;
import io.althing.platform.Datacenters;
import io.althing.platform.ProtocolContext;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Follows the configured data centres, each with a thread of its own, while this member leads.
public final class DatacenterFollowers implements AutoCloseable {
    public static final ProtocolSetting<String> NAME = new ProtocolSetting<>(
            "datacenter",
            Datacenters.DEFAULT.local(),
            "name of this cluster's data centre, the same for all members",
            DatacenterOptions::parseName);

    public static final ProtocolSetting<List<FollowedDatacenter>> FOLLOWED = new ProtocolSetting<>(
            "follow-datacenters",
            "",
            "other clusters whose services are copied, as name=url,name=url, or a YAML file with users and TLS",
            DatacenterOptions::parseFollowed);

    private static final System.Logger LOG = System.getLogger(DatacenterFollowers.class.getName());
    private static final long LEADER_CHECK_MILLIS = 500;
    private static final long FAILURE_MILLIS = 10_000;
    private static final long REMOVAL_MILLIS = 60_000;

    private final Member member;
    private final DatacenterOptions options;
    private final List<RemoteRegistry> connections = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    private DatacenterFollowers(Member member, DatacenterOptions options) {
        this.member = member;
        this.options = options;
    }

    /// Starts to follow the data centres of the settings, and tells all protocols the name of this one.
    ///
    /// @throws IOException if a password would be sent unencrypted, or a certificate cannot be read
    public static DatacenterFollowers start(ProtocolContext context, ProtocolSettings settings) throws IOException {
        var options = new DatacenterOptions(settings.get(NAME), settings.get(FOLLOWED));
        options.check(context.options().isPlaintextAllowed());
        context.provide(Datacenters.class, options.forProtocols());
        var followers = new DatacenterFollowers(context.member(), options);
        try {
            followers.start();
        } catch (IOException e) {
            followers.close();
            throw e;
        }
        return followers;
    }

    private void start() throws IOException {
        for (FollowedDatacenter each : options.followed()) {
            var connection = RemoteRegistry.open(each);
            connections.add(connection);
            var follower = new DatacenterFollower(each.name(), member, connection::read);
            threads.add(Thread.ofPlatform()
                    .name("datacenter-" + each.name() + "-" + member.status().name())
                    .daemon(true)
                    .unstarted(() -> run(follower)));
        }
        var names = options.followed().stream().map(FollowedDatacenter::name).collect(Collectors.toSet());
        var removal = new DatacenterRemoval(member, names, DatacenterRemoval.KEPT);
        threads.add(Thread.ofVirtual().unstarted(() -> run(removal)));
        threads.forEach(Thread::start);
    }

    private void run(DatacenterRemoval removal) {
        try {
            while (!closed.await(REMOVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                if (isLeader()) {
                    removal.run();
                }
            }
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    private boolean isLeader() {
        var status = member.status();
        return status.leaderId() == status.memberId();
    }

    private void run(DatacenterFollower follower) {
        try {
            long pauseMillis = 0;
            while (!closed.await(pauseMillis, TimeUnit.MILLISECONDS)) {
                if (isLeader()) {
                    pauseMillis = step(follower);
                } else {
                    follower.reset();
                    pauseMillis = LEADER_CHECK_MILLIS;
                }
            }
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    /// The copy of one registry must not stop to follow its source because of one response.
    private long step(DatacenterFollower follower) throws InterruptedException {
        try {
            return follower.step();
        } catch (RuntimeException e) {
            if (closed.getCount() > 0) {
                LOG.log(System.Logger.Level.ERROR, "event=datacenter_follower_failed", e);
            }
            follower.reset();
            return FAILURE_MILLIS;
        }
    }

    @Override
    public void close() {
        closed.countDown();
        threads.forEach(Thread::interrupt);
        connections.forEach(RemoteRegistry::close);
    }
}
