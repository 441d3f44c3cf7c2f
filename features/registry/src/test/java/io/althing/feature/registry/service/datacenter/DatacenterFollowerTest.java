package io.althing.feature.registry.service.datacenter;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ReadRegistryRequest;
import io.althing.api.v1.ReadRegistryResponse;
import io.althing.client.error.UnavailableException;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.feature.registry.state.model.Node;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Follows a source that the test makes up.
class DatacenterFollowerTest {
    private final SoloMember member = new SoloMember();
    private final ProtocolContext protocols = new ProtocolContext(member, TestOptions.DEFAULT);
    private final CompletableFuture<ControllerContext> context = new CompletableFuture<>();

    @BeforeEach
    void start() {
        protocols.controllers().start("test", List.of(ControllerSpec.atEveryMember("test", created -> {
            context.complete(created);
            return _ -> Controller.next(Controller.IDLE);
        })));
    }

    @AfterEach
    void stop() {
        protocols.close();
        member.close();
    }

    private final Set<String> givenUp = ConcurrentHashMap.newKeySet();

    /// Steps that the test waits for.
    private interface Steps {
        long step();
    }

    private long onScheduler(Supplier<CompletionStage<Long>> work) {
        return CompletableFuture.supplyAsync(work, context.join())
                .thenCompose(Function.identity())
                .orTimeout(30, TimeUnit.SECONDS)
                .join();
    }

    private Steps follower(String name, Function<ReadRegistryRequest, ReadRegistryResponse> source) {
        var follower = new DatacenterFollower(
                name,
                context.join(),
                request -> CompletableFuture.supplyAsync(() -> source.apply(request), protocols.blockingExecutor()),
                givenUp::contains);
        return () -> onScheduler(follower::step);
    }

    private void remove(List<String> followed, Duration kept) {
        onScheduler(() -> new DatacenterRemoval(context.join(), followed, kept)
                .reconcile(context.join().nowMillis()));
    }

    private Datacenter find(String name) {
        return new DatacentersView(member.store()).find(name).value();
    }

    private List<String> nodes(String datacenter) {
        return RegistryLocation.copyOf(datacenter).view(member.store()).nodes().stream()
                .map(each -> each.value().name())
                .toList();
    }

    private static ReadRegistryResponse.Builder response(String datacenter, String... nodes) {
        List<RegistryOperation> operations = Arrays.stream(nodes)
                .<RegistryOperation>map(name -> new RegistryOperation.PutNode(
                        new Node(name, "", "10.0.0.1", Collections.emptySortedMap(), Collections.emptySortedMap()),
                        RegistryOperation.ANY))
                .toList();
        byte[] encoded = new RegistryRequest(operations).command().request().array();
        return ReadRegistryResponse.newBuilder()
                .setCluster(5)
                .setDatacenter(datacenter)
                .setRevision(9)
                .setOperations(ByteString.copyFrom(encoded));
    }

    @Test
    void aListInPagesReplacesTheCopy() {
        follower("paged", _ -> response("paged", "old", "kept").setIsList(true).build())
                .step();
        assertThat(nodes("paged")).containsExactly("kept", "old");

        var follower = follower("paged", request -> {
            var page = response("paged", request.hasAfter() ? "new" : "kept").setIsList(true);
            return request.hasAfter()
                    ? page.build()
                    : page.setNext(io.althing.api.v1.InstanceId.newBuilder().setNode("kept"))
                            .build();
        });
        follower.step();
        assertThat(nodes("paged")).containsExactly("kept", "old");
        follower.step();
        assertThat(nodes("paged")).containsExactly("kept", "new");
        assertThat(find("paged").revision()).isEqualTo(9);
    }

    @Test
    void aSourceThatComesBackOlderOrAsAnotherClusterReplacesTheCopyOnlyIfAnOperatorAgrees() {
        for (String name : List.of("older", "stranger")) {
            int cluster = name.equals("older") ? 5 : 6;
            follower(name, _ -> response(name, "only").setIsList(true).build()).step();
            // Each response meets a new follower, as after a restart. The source outgrows the copy.
            for (int revision : new int[] {2, 20}) {
                var list = response(name, "new")
                        .setIsList(true)
                        .setCluster(cluster)
                        .setRevision(revision);
                follower(name, _ -> list.build()).step();
                follower(name, _ -> {
                            throw new IllegalStateException("unreachable");
                        })
                        .step();
                assertThat(nodes(name)).containsExactly("only");
                assertThat(find(name).problem()).contains("--replace-datacenter-copies=" + name + "@9");
                // Only the stop for another cluster ends when the true source returns.
                assertThat(find(name).problem().contains("true source")).isEqualTo(name.equals("stranger"));
            }
            givenUp.add(name + "@9");
            follower(
                            name,
                            request -> response(name, "new")
                                    .setIsList(request.getKnownRevision() == 0)
                                    .setCluster(cluster)
                                    .setRevision(20)
                                    .build())
                    .step();
            assertThat(nodes(name)).containsExactly("new");
            assertThat(find(name).problem()).isEmpty();
        }
    }

    @Test
    void aSuccessorContinuesTheCopyAndASourceWithoutTheLastChangeStopsIt() {
        follower("dc2", _ -> response("dc2", "first").setIsList(true).build()).step();
        var successor = response("dc2", "second").setIsList(true).setCluster(6).setPredecessor(5);
        follower("dc2", _ -> successor.build()).step();
        assertThat(nodes("dc2")).containsExactly("second");

        var wentBack =
                response("dc2").setIsList(true).setCluster(6).setRevision(20).setLacksKnownMark(true);
        follower("dc2", _ -> wentBack.build()).step();
        assertThat(nodes("dc2")).containsExactly("second");
        assertThat(find("dc2").problem()).contains("gone back");
    }

    @Test
    void aCopyThatDoesNotFitIsReportedUntilThereIsSpace() {
        var follower = follower("large", _ -> response("large", "n1").build());
        var full = new MemberAlarm(SoloMember.ID, MemberAlarm.Kind.DISK_FULL);
        member.write(new Command.RaiseAlarm(full), _ -> {});
        follower.step();
        assertThat(find("large").problem()).contains("has no space for the copy", "space exceeded");

        member.write(new Command.ClearAlarm(full), _ -> {});
        follower.step();
        assertThat(find("large").problem()).isEmpty();
        assertThat(nodes("large")).containsExactly("n1");
    }

    /// So that the source can send a new list when they change.
    @Test
    void theSourceLearnsWithWhichPermissionsTheListWasRead() {
        var known = new ArrayList<Long>();
        var follower = follower("allowed", request -> {
            known.add(request.getKnownPermissions());
            return response("allowed", "n1").setIsList(true).setPermissions(4).build();
        });
        follower.step();
        follower.step();
        assertThat(known).containsExactly(0L, 4L);
    }

    /// Otherwise entries that the source has deleted since would stay in the copy for ever.
    @Test
    void aFormerLeaderDoesNotTakeBackWhatTheNextOneHasWritten() {
        follower("moved", _ -> response("moved", "n1").build()).step();
        var next =
                follower("moved", _ -> response("moved", "n2").setRevision(11).build());
        var former = follower("moved", _ -> {
            next.step();
            return response("moved", "n1", "outdated").setRevision(10).build();
        });
        former.step();
        assertThat(nodes("moved")).containsExactly("n1", "n2");
        assertThat(find("moved").revision()).isEqualTo(11);
    }

    /// Its nodes on the first pages would be deleted otherwise.
    @Test
    void aListBeginsAnewIfAnotherClusterIsThere() {
        var follower = follower("swapped", request -> {
            var page =
                    response("swapped", request.hasAfter() ? "last" : "first").setIsList(true);
            return request.hasAfter()
                    ? page.setCluster(6).build()
                    : page.setNext(io.althing.api.v1.InstanceId.newBuilder().setNode("first"))
                            .build();
        });
        follower.step();
        follower.step();
        assertThat(nodes("swapped")).containsExactly("first");
        assertThat(find("swapped").hasCopy()).isFalse();
    }

    /// For example links of Consul's sessions.
    @Test
    void changesOfWhatIsNotCopiedDoNotKeepItBusy() {
        follower("busy", _ -> response("busy", "n1").build()).step();
        var follower = follower("busy", _ -> response("busy").setRevision(10).build());
        assertThat(follower.step()).isPositive();
    }

    @Test
    void nothingIsWrittenWhileNothingChanges() {
        var follower = follower("quiet", _ -> response("quiet", "n1").build());
        follower.step();
        long revision = new DatacentersView(member.store()).find("quiet").changeRevision();
        follower.step();
        assertThat(new DatacentersView(member.store()).find("quiet").changeRevision())
                .isEqualTo(revision);
    }

    @Test
    void anEntryThatIsRefusedHereDoesNotStopTheOthers() {
        follower("mixed", _ -> response("mixed", "a", "b\nb", "c").build()).step();
        assertThat(nodes("mixed")).containsExactly("a", "c");
    }

    @Test
    void aProblemIsNotedAndTheCopyStays() {
        follower("far", _ -> response("far", "n1").build()).step();
        follower("far", _ -> {
                    throw new UnavailableException("no member responds", null);
                })
                .step();
        assertThat(find("far").problem()).isEqualTo("no member responds");
        assertThat(nodes("far")).containsExactly("n1");
        follower("far", _ -> response("far").build()).step();
        assertThat(find("far").problem()).isEmpty();
    }

    @Test
    void aWrongClusterIsRefused() {
        follower("dc7", _ -> response("dc8", "n1").build()).step();
        assertThat(find("dc7").problem()).contains("the cluster there is the data centre dc8");
        long own = member.status().clusterId();
        follower("dc9", _ -> response("dc9", "n1").setCluster(own).build()).step();
        assertThat(find("dc9").problem()).contains("this cluster itself");
        assertThat(nodes("dc9")).isEmpty();
    }

    @Test
    void aDatacenterThatIsNotFollowedAnyMoreIsRemoved() {
        follower("past", _ -> response("past", "n1").build()).step();
        remove(List.of(), Duration.ofHours(1));
        assertThat(nodes("past")).containsExactly("n1");
        remove(List.of("past"), Duration.ofMillis(-1));
        assertThat(nodes("past")).containsExactly("n1");
        remove(List.of(), Duration.ofMillis(-1));
        assertThat(new DatacentersView(member.store()).find("past")).isNull();
        assertThat(nodes("past")).isEmpty();
    }
}
