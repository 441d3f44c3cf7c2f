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
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The configuration and services that both planning and applying use.
///
/// @param inputs the values of the root module's variables
/// @param stopped becomes true when no further step may start
/// @param warnings receives the messages of failed `check` blocks
record StackContext(
        StackConfig configuration,
        ConfigGraph graph,
        Map<String, Value> inputs,
        ProviderPool providers,
        Parallelism parallelism,
        AtomicBoolean stopped,
        Consumer<String> warnings) {
    Evaluation evaluation(Evaluation.Stage stage, BiFunction<ResourceConfig, ResourceAddress, Value> objects) {
        return new Evaluation(configuration, graph, stage, inputs, objects);
    }

    /// Returns an evaluation in which resources have their stored values.
    Evaluation evaluationOf(Function<ObjectAddress, @Nullable StateObject> state) {
        return evaluation(Evaluation.Stage.APPLY, valuesOf(state));
    }

    /// Returns a function that decodes the stored value of a resource instance.
    BiFunction<ResourceConfig, ResourceAddress, Value> valuesOf(Function<ObjectAddress, @Nullable StateObject> state) {
        return (resource, address) ->
                ResourceDriver.peek(state.apply(ObjectAddress.current(address)), providers.schema(resource));
    }

    @Nullable
    ResourceConfig resource(String block) {
        return graph.resources().get(block);
    }

    /// Returns the provider that the configuration names for an object. If the object's block is no
    /// longer configured, returns the provider recorded in the state.
    ProviderAddress providerOf(ObjectAddress address, StateObject object) {
        ResourceConfig resource = resource(address.resource().block());
        return resource == null ? object.provider() : resource.provider();
    }
}
