package io.althing.tasks.runtime;

import io.althing.tasks.control.ControlView;
import io.althing.tasks.control.Resources;
import io.althing.tasks.wire.Endpoint;
import io.althing.tasks.wire.WireMessage;
import io.ray.api.exception.RayException;
import io.ray.api.id.PlacementGroupId;
import io.ray.api.options.PlacementGroupCreationOptions;
import io.ray.api.placementgroup.PlacementGroup;
import io.ray.api.placementgroup.PlacementGroupState;
import io.ray.api.placementgroup.PlacementStrategy;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A placement group. As in Ray, it is a snapshot: its state does not change after it was read.
record Group(
        String id,
        String name,
        List<Map<String, Double>> bundles,
        PlacementStrategy strategy,
        PlacementGroupState state)
        implements PlacementGroup, Serializable {
    private static final ControlView.Demand NOTHING = new ControlView.Demand(Map.of(), "", -1);

    static Group of(ControlView.Group group) {
        ControlView.GroupSpec spec = group.spec();
        List<Map<String, Double>> bundles = new ArrayList<>();
        spec.bundles().forEach(bundle -> bundles.add(new HashMap<>(bundle)));
        return new Group(
                spec.id(),
                spec.name(),
                bundles,
                PlacementStrategy.valueOf(spec.strategy()),
                group.removed()
                        ? PlacementGroupState.REMOVED
                        : group.nodes().isEmpty() ? PlacementGroupState.PENDING : PlacementGroupState.CREATED);
    }

    static Group create(PlacementGroupCreationOptions options) {
        Core core = Core.current();
        if (options.strategy == PlacementStrategy.UNRECOGNIZED) {
            throw new IllegalArgumentException("Choose PACK, SPREAD, STRICT_PACK or STRICT_SPREAD as the strategy.");
        }
        ControlView.GroupSpec spec = new ControlView.GroupSpec(
                Endpoint.randomHex(PlacementGroupId.LENGTH),
                core.job.id(),
                core.job.namespace(),
                Objects.requireNonNullElse(options.name, ""),
                options.strategy.name(),
                options.bundles.stream().map(Map::copyOf).toList());
        core.directory.request(new WireMessage.CreateGroup(spec));
        return of(core.directory.refresh().group(spec.id()).orElseThrow());
    }

    static String hex(PlacementGroupId id) {
        return HexFormat.of().formatHex(id.getBytes());
    }

    /// Converts the resource options of a call to a demand, and checks that they fit into the
    /// chosen bundle.
    static ControlView.Demand demand(
            Core core, Map<String, Double> resources, @Nullable PlacementGroup group, int bundle) {
        if (group == null) {
            return resources.isEmpty() ? NOTHING : new ControlView.Demand(new TreeMap<>(resources), "", -1);
        }
        List<Map<String, Double>> bundles = group.getBundles();
        if (bundle < -1 || bundle >= bundles.size()) {
            throw new IllegalArgumentException(
                    "The bundle index " + bundle + " is invalid: the group has " + bundles.size() + " bundles.");
        } else if ((bundle < 0 ? bundles : List.of(bundles.get(bundle)))
                .stream().noneMatch(each -> Resources.fit(resources, each))) {
            throw new IllegalArgumentException(
                    "The resources " + resources + " do not fit into the bundle. The group has " + bundles + ".");
        }
        String id = hex(group.getId());
        if (core.directory.view().group(id).isEmpty()) {
            core.directory.refresh();
        }
        return new ControlView.Demand(new TreeMap<>(resources), id, bundle);
    }

    static boolean await(String id, int timeoutSeconds) {
        Directory directory = Core.current().directory;
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        for (ControlView view = directory.refresh(); ; ) {
            ControlView.Group group = view.group(id)
                    .filter(each -> !each.removed())
                    .orElseThrow(() -> new RayException("The placement group " + id + " was removed."));
            long leftMillis = timeoutSeconds < 0 ? 1000 : TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
            if (!group.nodes().isEmpty() || leftMillis <= 0) {
                return !group.nodes().isEmpty();
            }
            view = directory.awaitChange(view, leftMillis);
        }
    }

    @Override
    public PlacementGroupId getId() {
        return PlacementGroupId.fromBytes(HexFormat.of().parseHex(id));
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public List<Map<String, Double>> getBundles() {
        return bundles;
    }

    @Override
    public PlacementStrategy getStrategy() {
        return strategy;
    }

    @Override
    public PlacementGroupState getState() {
        return state;
    }

    @Override
    public boolean wait(int timeoutSeconds) {
        return await(id, timeoutSeconds);
    }
}
