package io.althing.tasks.cluster;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.ActorDefinition;
import io.althing.api.v1.PlacementDefinition;
import io.althing.api.v1.ResourceBundle;
import io.althing.api.v1.TaskActor;
import io.althing.api.v1.TaskCall;
import io.althing.api.v1.TaskJob;
import io.althing.api.v1.TaskNode;
import io.althing.api.v1.TaskObject;
import io.althing.api.v1.TaskPlacementGroup;
import io.althing.api.v1.TaskReport;
import io.althing.api.v1.TaskView;
import io.althing.tasks.control.ControlView;
import io.althing.tasks.control.ControlView.ActorSpec;
import io.althing.tasks.control.ControlView.Node;
import io.althing.tasks.control.ProcessReport;

/// Converts between the runtime's records and the messages of `tasks.proto`.
final class ControlMessages {
    /// The longest text in a reported call. The limit is chosen so that the call's three texts fit
    /// even if each character takes three bytes.
    private static final int TEXT_CHARS_MAX = 300;

    private static final int HOLDERS_MAX = 20;

    private static final Mapping<TaskNode, Node> NODE = Mapping.of(TaskNode.class, Node.class);
    private static final Mapping<Node, TaskNode> NODE_MESSAGE = Mapping.of(Node.class, TaskNode.class);
    private static final Mapping<ActorSpec, ActorDefinition> DEFINITION =
            Mapping.of(ActorSpec.class, ActorDefinition.class).inline("demand").omit("pool");
    private static final Mapping<ActorDefinition, ActorSpec> SPEC = Mapping.of(ActorDefinition.class, ActorSpec.class)
            .compute("demand", Mapping.of(ActorDefinition.class, ControlView.Demand.class));
    private static final Mapping<TaskActor, ControlView.Actor> ACTOR = Mapping.of(
                    TaskActor.class, ControlView.Actor.class)
            .copy("spec", "definition")
            .using(SPEC);

    private ControlMessages() {}

    static String cut(String text, int charsMax) {
        return text.length() <= charsMax ? text : text.substring(0, charsMax - 3) + "...";
    }

    static TaskNode of(Node node) {
        return NODE_MESSAGE.apply(node);
    }

    static ActorDefinition of(ActorSpec spec) {
        return DEFINITION.apply(spec);
    }

    static PlacementDefinition of(ControlView.GroupSpec spec) {
        var group = PlacementDefinition.newBuilder()
                .setId(spec.id())
                .setJob(spec.job())
                .setNamespace(spec.namespace())
                .setName(spec.name())
                .setStrategy(PlacementDefinition.Strategy.valueOf(spec.strategy()));
        spec.bundles()
                .forEach(bundle -> group.addBundles(ResourceBundle.newBuilder().putAllResources(bundle)));
        return group.build();
    }

    static TaskReport of(ProcessReport report) {
        var message = TaskReport.newBuilder()
                .setJob(report.job())
                .setProcess(report.process())
                .setFinished(report.finished())
                .setFailed(report.failed())
                .setPending(report.pending())
                .setObjectCount(report.objectCount())
                .setObjectBytes(report.objectBytes());
        for (ProcessReport.TaskEvent call : report.tasks()) {
            message.addCalls(TaskCall.newBuilder()
                    .setId(call.id())
                    .setName(cut(call.name(), TEXT_CHARS_MAX))
                    .setActor(call.actor())
                    .setState(call.state())
                    .setWorker(call.worker())
                    .setStartMicros(call.startMicros())
                    .setDurationMicros(call.durationMicros())
                    .setAttempt(call.attempt())
                    .setCallSite(cut(call.callSite(), TEXT_CHARS_MAX))
                    .setError(cut(call.error(), TEXT_CHARS_MAX)));
        }
        for (ProcessReport.OwnedObject object : report.objects()) {
            message.addObjects(TaskObject.newBuilder()
                    .setId(object.id())
                    .setSizeBytes(object.sizeBytes())
                    .setNode(object.node())
                    .setCallSite(cut(object.callSite(), TEXT_CHARS_MAX))
                    .addAllHolders(object.holders().stream().limit(HOLDERS_MAX).toList()));
        }
        return message.build();
    }

    static ControlView view(TaskView view) {
        return new ControlView(
                view.getRevision(),
                NODE.applyAll(view.getNodesList()),
                view.getJobsList().stream().map(ControlMessages::job).toList(),
                ACTOR.applyAll(view.getActorsList()),
                view.getGroupsList().stream().map(ControlMessages::group).toList());
    }

    static ControlView.Job job(TaskJob job) {
        return new ControlView.Job(
                job.getId(), job.getNamespace(), job.getCodePathList(), job.getSettingsMap(), job.getEnded());
    }

    private static ControlView.Group group(TaskPlacementGroup group) {
        PlacementDefinition wanted = group.getDefinition();
        var spec = new ControlView.GroupSpec(
                wanted.getId(),
                wanted.getJob(),
                wanted.getNamespace(),
                wanted.getName(),
                wanted.getStrategy().name(),
                wanted.getBundlesList().stream()
                        .map(ResourceBundle::getResourcesMap)
                        .toList());
        return new ControlView.Group(spec, group.getNodesList(), group.getRemoved());
    }
}
