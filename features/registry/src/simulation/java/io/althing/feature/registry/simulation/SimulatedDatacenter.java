package io.althing.feature.registry.simulation;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ReadRegistryRequest;
import io.althing.api.v1.ReadRegistryResponse;
import io.althing.feature.registry.service.datacenter.RemoteRegistries;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.feature.registry.state.datacenter.RegistryExport;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.feature.registry.state.model.Node;
import io.althing.node.Member;
import io.althing.platform.concurrent.Background;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.cluster.SimScheduler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/// Simulates another data centre, whose registry the leader copies. Its nodes are added, changed
/// and removed. It responds slowly, sometimes fails, forgets its history, and may be replaced by
/// another cluster. At the end, the copy must equal it.
final class SimulatedDatacenter implements RemoteRegistries {
    private static final String NAME = "far";
    private static final long MILLI = 1_000_000;
    private static final int NODES = 40;
    private static final int PAGE_NODES = 4;

    private final WorkloadContext context;
    private final SimScheduler scheduler;
    private final RandomGenerator random;
    private final boolean isFollowed;
    private final TreeMap<String, Node> nodes = new TreeMap<>();

    /// The name of the node that each revision changed, for the revisions that are still
    /// remembered.
    private final TreeMap<Long, String> history = new TreeMap<>();

    private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
    private long cluster = 1;
    private long revision;

    /// Whether the data centre has made its last change, and no longer fails.
    private boolean isFinal;

    SimulatedDatacenter(WorkloadContext context) {
        this.context = context;
        this.scheduler = context.scheduler();
        this.random = scheduler.randomness().of("datacenter", 0);
        this.isFollowed = context.conditions().registryClients() > 0 && random.nextBoolean();
    }

    void start() {
        if (isFollowed) {
            for (int i = 0; i < NODES / 2; i++) {
                changeNode();
            }
            change();
        }
    }

    private void change() {
        int chance = random.nextInt(40);
        changeNode();
        if (chance < 3) {
            history.clear();
            cluster += chance == 0 ? 1_000 : 0;
        }
        waiting.forEach(each -> each.complete(true));
        waiting.clear();
        if (!context.recorder().isClosed()) {
            scheduler.after(random.nextLong(600 * MILLI), this::change);
        } else {
            isFinal = true;
        }
    }

    private void changeNode() {
        String name = "r" + random.nextInt(NODES);
        history.put(++revision, name);
        if (random.nextBoolean() && nodes.containsKey(name)) {
            nodes.remove(name);
        } else {
            String address = "host" + revision;
            nodes.put(name, new Node(name, "", address, Collections.emptySortedMap(), Collections.emptySortedMap()));
        }
    }

    @Override
    public List<String> names() {
        return isFollowed ? List.of(NAME) : List.of();
    }

    @Override
    public boolean mayReplace(String copy) {
        return true;
    }

    @Override
    public CompletionStage<ReadRegistryResponse> read(String datacenter, ReadRegistryRequest request) {
        var result = new CompletableFuture<ReadRegistryResponse>();
        Runnable respond = () -> {
            ReadRegistryResponse response = response(request);
            scheduler.after(random.nextLong(300 * MILLI), () -> result.complete(response));
        };
        if (!isFinal && random.nextInt(12) == 0) {
            result.completeExceptionally(new IOException("no member responds"));
        } else if (isListDue(request) || request.getKnownRevision() < revision) {
            respond.run();
        } else {
            await(request.getWaitMillis(), respond);
        }
        return result;
    }

    private void await(long millis, Runnable respond) {
        var changed = new CompletableFuture<Boolean>();
        Background.logFailure(changed.thenRun(respond));
        waiting.add(changed);
        scheduler.after(millis * MILLI, () -> changed.complete(false));
    }

    private boolean isListDue(ReadRegistryRequest request) {
        long known = request.getKnownRevision();
        return request.hasAfter()
                || request.getKnownCluster() != cluster
                || known < revision && !history.containsKey(known + 1);
    }

    private ReadRegistryResponse response(ReadRegistryRequest request) {
        var response = ReadRegistryResponse.newBuilder()
                .setCluster(cluster)
                .setDatacenter(NAME)
                .setRevision(revision)
                .setIsList(isListDue(request));
        List<String> names = response.getIsList()
                ? nodes.tailMap(request.getAfter().getNode(), false).keySet().stream()
                        .limit(PAGE_NODES)
                        .toList()
                : history.tailMap(request.getKnownRevision(), false).values().stream()
                        .distinct()
                        .toList();
        if (response.getIsList() && names.size() == PAGE_NODES) {
            response.getNextBuilder().setNode(names.getLast());
        }
        List<RegistryOperation> operations = names.stream()
                .<RegistryOperation>map(name -> nodes.get(name) instanceof Node node
                        ? new RegistryOperation.PutNode(node, RegistryOperation.ANY)
                        : new RegistryOperation.DeleteNode(name, RegistryOperation.ANY))
                .toList();
        return response.setOperations(
                        ByteString.copyFrom(RegistryExport.encode(operations).array()))
                .build();
    }

    /// Returns the problems that a member's copy still has, or an empty list if it equals the
    /// source.
    List<String> faults(Member member) {
        if (!isFollowed) {
            return List.of();
        }
        List<Node> copy = RegistryLocation.copyOf(NAME).view(member.store()).nodes().stream()
                .map(Registered::value)
                .toList();
        var known = new DatacentersView(member.store()).find(NAME);
        boolean isEqual = isFinal
                && known != null
                && known.value().cluster() == cluster
                && known.value().problem().isEmpty()
                && Set.copyOf(copy).equals(Set.copyOf(nodes.values()));
        return isEqual ? List.of() : List.of("the copy differs from its source");
    }
}
