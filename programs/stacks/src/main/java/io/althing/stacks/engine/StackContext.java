package io.althing.stacks.engine;

import io.althing.format.hcl.value.Value;
import io.althing.stacks.config.ConfigGraph;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.config.StackConfig;
import io.althing.stacks.graph.Parallelism;
import io.althing.stacks.resource.ProviderPool;
import io.althing.stacks.resource.ResourceDriver;
import io.althing.stacks.scope.Evaluation;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.ProviderAddress;
import io.althing.stacks.state.ResourceAddress;
import io.althing.stacks.state.StateObject;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What planning and applying share.
///
/// @param inputs the variables of the root module
/// @param stopped set when no further step may begin
record StackContext(
        StackConfig configuration,
        ConfigGraph graph,
        Map<String, Value> inputs,
        ProviderPool providers,
        Parallelism parallelism,
        AtomicBoolean stopped) {
    Evaluation evaluation(Evaluation.Stage stage, BiFunction<ResourceConfig, ResourceAddress, Value> objects) {
        return new Evaluation(configuration, graph, stage, inputs, objects);
    }

    /// Returns an evaluation in which resources have their stored values.
    Evaluation evaluationOf(Function<ObjectAddress, @Nullable StateObject> state) {
        return evaluation(
                Evaluation.Stage.APPLY,
                (resource, address) ->
                        ResourceDriver.peek(state.apply(ObjectAddress.current(address)), providers.schema(resource)));
    }

    @Nullable
    ResourceConfig resource(String block) {
        return graph.resources().get(block);
    }

    /// Returns the provider in the configuration, or else the one in the state.
    ProviderAddress providerOf(ObjectAddress address, StateObject object) {
        ResourceConfig resource = resource(address.resource().block());
        return resource == null ? object.provider() : resource.provider();
    }
}
