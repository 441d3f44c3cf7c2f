package io.althing.stacks.engine;

import io.althing.format.hcl.Diagnostic;
import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.syntax.Reference;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.StackException;
import io.althing.stacks.config.ModuleConfig;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.graph.DependencyGraph;
import io.althing.stacks.graph.GraphWalk;
import io.althing.stacks.provider.BlockSchema;
import io.althing.stacks.provider.ProviderException;
import io.althing.stacks.scope.Evaluation;
import io.althing.stacks.scope.ModuleScope;
import io.althing.stacks.state.InstanceKey;
import io.althing.stacks.state.ProviderAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Validates a configuration without using the state or the values of variables, and reports all
/// errors together.
final class StackValidation {
    private final StackContext context;
    private final Diagnostics errors;
    private final Map<String, BlockSchema> schemas = new HashMap<>();
    private final Set<String> missingProviders = new HashSet<>();

    StackValidation(StackContext context, Diagnostics errors) {
        this.context = context;
        this.errors = errors;
    }

    void run() {
        context.graph().resources().values().forEach(this::findSchema);
        Evaluation evaluation = context.evaluation(
                Evaluation.Stage.CHECK,
                (resource, _) -> schemas.containsKey(resource.block())
                        ? Value.unknown(schemas.get(resource.block()).type())
                        : Value.UNKNOWN);
        context.graph().graph().nodes().forEach(node -> settle(evaluation, node));
        context.configuration().providers().forEach((address, body) -> {
            if (isAvailable(address, body.at())) {
                evaluation.provider(address, context.providers().schema(address).provider());
            }
        });
        List<GraphWalk.Task> validations = new ArrayList<>();
        context.graph().resources().forEach((block, resource) -> {
            BlockSchema schema = schemas.get(block);
            if (schema != null) {
                Value config = decode(
                        resource, schema, evaluation.scopes(resource.prefix()).getFirst());
                validations.add(new GraphWalk.Task(resource.provider().type(), () -> validate(resource, config)));
            }
        });
        for (ModuleConfig module : context.configuration().root().withDescendants()) {
            module.checks()
                    .values()
                    .forEach(check ->
                            evaluation.scopes(module.prefix()).getFirst().require(check.assertions(), "", Map.of()));
        }
        errors.addAll(evaluation.errors());
        DependencyGraph<String> one = new DependencyGraph<>();
        one.add("");
        Problems problems = new Problems();
        GraphWalk.run(one, context.parallelism(), new GraphWalk.Visitor<>() {
            @Override
            public List<GraphWalk.Task> tasksOf(String node) {
                return validations;
            }

            @Override
            public void failed(String node, Throwable failure) {
                problems.add(failure);
            }
        });
        errors.all().stream()
                .sorted(Comparator.<Diagnostic, String>comparing(
                                each -> each.at().file())
                        .thenComparingInt(each -> each.at().line()))
                .forEach(each -> problems.add(each.toString()));
        problems.throwIfAny();
    }

    /// Evaluates a node. Evaluation is recursive, so a very long chain of references overflows the
    /// stack; that is reported as an error for the user.
    private static void settle(Evaluation evaluation, String node) {
        try {
            evaluation.settle(node);
        } catch (StackOverflowError _) {
            throw new StackException(node + " depends on too long a chain of references; shorten it");
        }
    }

    private boolean isAvailable(ProviderAddress address, Location at) {
        try {
            return !missingProviders.contains(address.source())
                    && context.providers().schema(address) != null;
        } catch (ProviderException e) {
            missingProviders.add(address.source());
            errors.error(at, String.valueOf(e.getMessage()));
            return false;
        }
    }

    private void findSchema(ResourceConfig resource) {
        try {
            if (isAvailable(resource.provider(), resource.at())) {
                schemas.put(resource.block(), context.providers().schema(resource));
            }
        } catch (ProviderException e) {
            errors.error(resource.at(), String.valueOf(e.getMessage()));
        }
    }

    private Value decode(ResourceConfig resource, BlockSchema schema, ModuleScope scope) {
        Map<String, Value> symbols =
                scope.instances(resource).values().iterator().next();
        ResourceInstance instance =
                new ResourceInstance(resource, scope, resource.address(scope.path(), InstanceKey.NONE), symbols);
        instance.requireAfter(Value.unknown(schema.type()));
        for (ResourceConfig.Ignored each : resource.lifecycle().ignored()) {
            Reference ignored = each.path();
            if (!schema.type().attributes().containsKey(ignored.root())) {
                errors.error(ignored.at(), resource.type() + " has no attribute \"" + ignored.root() + "\"");
            }
        }
        for (Expr trigger : resource.lifecycle().replaceTriggers()) {
            if (ReplaceTrigger.of(trigger, instance).isEmpty()) {
                errors.error(
                        trigger.at(), "replace_triggered_by takes only resources of this module, and their attributes");
            }
        }
        return instance.decode(schema);
    }

    private void validate(ResourceConfig resource, Value config) {
        try {
            context.providers().validate(resource, config);
        } catch (ProviderException e) {
            errors.error(resource.at(), resource.block() + ": " + e.getMessage());
        }
    }
}
