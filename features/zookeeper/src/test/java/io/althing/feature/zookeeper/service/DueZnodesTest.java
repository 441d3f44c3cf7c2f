package io.althing.feature.zookeeper.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.zookeeper.ZooKeeperFeature;
import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.NodeKind;
import io.althing.feature.zookeeper.state.SessionAttachment;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DueZnodesTest {
    @Test
    void oneRunDeletesMoreNodesThanFitIntoALogEntry() throws Exception {
        var acl = List.of(new AclEntry(AclEntry.READ, "world", "anyone"));
        List<TreeOperation> creations = IntStream.range(0, 2_500)
                .<TreeOperation>mapToObj(i -> new TreeOperation.Create("/" + i, null, acl, NodeKind.TTL, false, 1))
                .toList();
        try (var member = new SoloMember();
                var context = new ProtocolContext(member, TestOptions.DEFAULT)) {
            var created = new CompletableFuture<Object>();
            var write = new ZooKeeperRequest.Write(SessionAttachment.NONE, List.of(), true, creations);
            member.write(write.command(), created::complete);
            created.get();
            assertThat(children(member)).hasSize(2_501);

            long dueMillis = member.store().applied().timeMillis() + 1;
            while (member.clusterClock().millis() <= dueMillis) {
                Thread.onSpinWait();
            }
            context.provide(DueZnodes.Settings.class, new DueZnodes.Settings(Duration.ofDays(1)));
            context.controllers().start("zookeeper", new ZooKeeperFeature().controllers());

            while (children(member).size() > 1 && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(1_000_000);
            }
            assertThat(children(member)).containsExactly("zookeeper");
            assertThat(member.logged).as("the creation and three deletions").hasValue(4);
        }
    }

    /// After a jump of the clocks or a long downtime, each controller is woken once per second.
    @Test
    void aWakeUpDoesNotShortenTheInterval() throws Exception {
        try (var member = new SoloMember();
                var context = new ProtocolContext(member, TestOptions.DEFAULT)) {
            context.provide(DueZnodes.Settings.class, new DueZnodes.Settings(Duration.ofDays(1)));
            var searches = new AtomicInteger();
            var searched = new CompletableFuture<ControllerContext>();
            var spec = ControllerSpec.atEveryMember("due-znodes", own -> nowMillis -> {
                searches.incrementAndGet();
                searched.complete(own);
                return new DueZnodes(own).reconcile(nowMillis);
            });
            context.controllers().start("zookeeper", List.of(spec));
            ControllerContext controller = searched.get();

            // The scheduler runs its tasks in order, so each round waits for the effect of its wake-up.
            for (int round = 0; round < 5; round++) {
                controller.wake();
                CompletableFuture.runAsync(() -> {}, controller).get();
            }
            assertThat(searches).hasValue(1);
        }
    }

    private static List<String> children(SoloMember member) {
        return new ZnodeTree(member.store().keys(ZooKeeperModule.NUMBER)).children("/");
    }
}
