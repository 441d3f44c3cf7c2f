package io.althing.feature.tasks.service.nativeapi;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.ActorDefinition;
import io.althing.api.v1.PlacementDefinition;
import io.althing.api.v1.ResourceBundle;
import io.althing.api.v1.TaskActor;
import io.althing.api.v1.TaskJob;
import io.althing.api.v1.TaskNode;
import io.althing.api.v1.TaskPlacementGroup;
import io.althing.api.v1.TaskView;
import io.althing.feature.tasks.state.PoolChanges;
import io.althing.feature.tasks.state.PoolIds;
import io.althing.feature.tasks.state.TaskLimits;
import io.althing.feature.tasks.state.TaskPools;
import io.althing.feature.tasks.state.TaskTables;
import io.althing.feature.tasks.state.TaskTables.Actor;
import io.althing.feature.tasks.state.TaskTables.ActorSpec;
import io.althing.feature.tasks.state.TaskTables.Group;
import io.althing.feature.tasks.state.TaskTables.GroupSpec;
import io.althing.feature.tasks.state.TaskTables.Job;
import io.althing.feature.tasks.state.TaskTables.Offer;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Converts between the messages of `tasks.proto` and the stored rows.
final class TaskMessages {
    private static final Mapping<ActorDefinition, ActorSpec> SPEC = Mapping.of(ActorDefinition.class, ActorSpec.class)
            .compute("resources", actor -> parts(actor.getResourcesMap()));
    private static final Mapping<Offer, TaskNode> NODE = Mapping.of(Offer.class, TaskNode.class)
            .omit("id")
            .compute("resources", offer -> amounts(offer.resources()));
    private static final Mapping<Actor, TaskActor> ACTOR = Mapping.of(Actor.class, TaskActor.class)
            .copy("definition", "spec")
            .using(Mapping.of(ActorSpec.class, ActorDefinition.class)
                    .omit("id")
                    .compute("pool", spec -> TaskPools.nameOf(spec.pool()))
                    .compute("resources", spec -> amounts(spec.resources())));

    private TaskMessages() {}

    private static SortedMap<String, Long> parts(Map<String, Double> amounts) {
        SortedMap<String, Long> parts = new TreeMap<>();
        // A negative amount or NaN becomes -1, which the validation rejects later.
        amounts.forEach(
                (name, amount) -> parts.put(name, amount >= 0 ? Math.round(amount * TaskLimits.PARTS_PER_UNIT) : -1));
        return parts;
    }

    private static Map<String, Double> amounts(Map<String, Long> parts) {
        Map<String, Double> amounts = new TreeMap<>();
        parts.forEach((name, count) -> amounts.put(name, (double) count / TaskLimits.PARTS_PER_UNIT));
        return amounts;
    }

    static Offer offer(TaskNode node) {
        return new Offer(
                node.getName(),
                node.getAddress(),
                node.getDirectory(),
                parts(node.getResourcesMap()),
                new TreeMap<>(node.getLabelsMap()));
    }

    static ActorSpec spec(ActorDefinition actor, String pool) {
        return SPEC.apply(actor.toBuilder().setPool(pool).build());
    }

    static GroupSpec spec(PlacementDefinition group, String pool) {
        if (group.getStrategy() == PlacementDefinition.Strategy.UNRECOGNIZED) {
            throw new IllegalArgumentException("the strategy must be PACK, SPREAD, STRICT_PACK or STRICT_SPREAD");
        }
        return new GroupSpec(
                group.getJob(),
                group.getNamespace(),
                group.getName(),
                TaskTables.Strategy.valueOf(group.getStrategy().name()),
                group.getBundlesList().stream()
                        .map(bundle -> new TaskTables.Bundle(parts(bundle.getResourcesMap())))
                        .toList(),
                pool);
    }

    static TaskView view(KeyspaceView keys, long knownRevision, String pool) {
        var view = TaskView.newBuilder().setRevision(PoolChanges.revision(keys, pool));
        if (view.getRevision() <= knownRevision) {
            return view.build();
        }
        TaskTables.NODES
                .all()
                .scan(keys)
                .filter(row -> !row.value().isLost() && row.value().pool().equals(pool))
                .forEach(row -> view.addNodes(
                        node(PoolIds.shown(row.key(), pool), row.value().offer())));
        TaskTables.JOBS
                .all()
                .scan(keys)
                .filter(row -> row.value().pool().equals(pool))
                .forEach(row -> view.addJobs(job(row.key().intValue(), row.value())));
        TaskTables.ACTORS
                .all()
                .scan(keys)
                .filter(row -> row.value().spec().pool().equals(pool))
                .forEach(row -> view.addActors(actor(row.key(), row.value())));
        TaskTables.GROUPS
                .all()
                .scan(keys)
                .filter(row -> row.value().spec().pool().equals(pool))
                .forEach(row -> view.addGroups(group(row.key(), row.value())));
        return view.build();
    }

    private static TaskNode node(String id, Offer offer) {
        return NODE.apply(offer).toBuilder().setId(id).build();
    }

    static TaskJob job(int id, Job job) {
        return TaskJob.newBuilder()
                .setId(id)
                .setNamespace(job.program().namespace())
                .addAllCodePath(job.program().codePath())
                .putAllSettings(job.program().settings())
                .setPool(TaskPools.nameOf(job.pool()))
                .setEnded(job.endedRevision() != 0)
                .build();
    }

    private static TaskActor actor(String id, Actor actor) {
        ActorSpec spec = actor.spec();
        var message = ACTOR.apply(actor).toBuilder().setNode(PoolIds.shown(actor.node(), spec.pool()));
        message.getDefinitionBuilder()
                .setId(PoolIds.shown(id, spec.pool()))
                .setGroup(PoolIds.shown(spec.group(), spec.pool()))
                .setPreferredNode(PoolIds.shown(spec.preferredNode(), spec.pool()));
        return message.build();
    }

    private static TaskPlacementGroup group(String id, Group group) {
        GroupSpec spec = group.spec();
        var definition = PlacementDefinition.newBuilder()
                .setId(PoolIds.shown(id, spec.pool()))
                .setPool(TaskPools.nameOf(spec.pool()))
                .setJob(spec.job())
                .setNamespace(spec.namespace())
                .setName(spec.name())
                .setStrategy(
                        PlacementDefinition.Strategy.valueOf(spec.strategy().name()));
        spec.bundles()
                .forEach(bundle -> definition.addBundles(
                        ResourceBundle.newBuilder().putAllResources(amounts(bundle.resources()))));
        return TaskPlacementGroup.newBuilder()
                .setDefinition(definition)
                .addAllNodes(
                        group.isPlaced()
                                ? group.nodes().stream()
                                        .map(node -> PoolIds.shown(node, spec.pool()))
                                        .toList()
                                : List.of())
                .setRemoved(group.endedRevision() != 0)
                .build();
    }
}
