package io.althing.stacks.engine;

import io.althing.format.hcl.HclException;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import io.althing.stacks.config.ModuleConfig;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.provider.ProviderException;
import io.althing.stacks.scope.Evaluation;
import io.althing.stacks.scope.ModuleScope;
import io.althing.stacks.state.InstanceKey;
import io.althing.stacks.state.ResourceAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/// Evaluates the `check` blocks at the end of a plan or an apply. A failed check is a warning, and
/// never stops the run. An assertion whose values are unknown is skipped. The data source of a
/// check is read each time, and is not stored in the state.
final class CheckBlocks {
    private final StackContext context;
    private final BiFunction<ResourceConfig, ResourceAddress, Value> objects;
    private final Map<ResourceAddress, Value> data = new HashMap<>();
    private final Evaluation evaluation;

    /// Prepares one evaluation of all checks.
    ///
    /// @param objects returns the planned or applied value of a resource instance
    CheckBlocks(
            StackContext context, Evaluation.Stage stage, BiFunction<ResourceConfig, ResourceAddress, Value> objects) {
        this.context = context;
        this.objects = objects;
        this.evaluation = context.evaluation(stage, this::valueOf);
    }

    private Value valueOf(ResourceConfig resource, ResourceAddress address) {
        return context.graph().belongsToCheck(resource.block())
                ? data.getOrDefault(address, Value.UNKNOWN)
                : objects.apply(resource, address);
    }

    /// Reports the failed checks to the stack's warnings.
    ///
    /// @param waits whether a data source waits for pending changes, and so cannot be read
    void run(Predicate<ResourceInstance> waits) {
        for (ModuleConfig module : context.configuration().root().withDescendants()) {
            module.checks().forEach((name, check) -> {
                for (ModuleScope scope : evaluation.scopes(module.prefix())) {
                    String subject = scope.path().prefix() + "check." + name;
                    try {
                        check.data().forEach(source -> read(source, scope, waits));
                        scope.require(check.assertions(), subject + " has failed", Map.of());
                    } catch (HclException e) {
                        e.diagnostics().forEach(each -> context.warnings().accept("Warning: " + each));
                    } catch (ProviderException | ValueException e) {
                        context.warnings()
                                .accept("Warning: " + check.at() + ": " + subject + " has failed: " + e.getMessage());
                    }
                }
            });
        }
    }

    private void read(ResourceConfig source, ModuleScope scope, Predicate<ResourceInstance> waits) {
        var instance = new ResourceInstance(source, scope, source.address(scope.path(), InstanceKey.NONE), Map.of());
        Value config = instance.decode(context.providers().schema(source));
        if (config.isWhollyKnown() && !waits.test(instance)) {
            context.providers().validate(source, config);
            Value value = context.providers()
                    .driver(source.provider(), instance.address(), evaluation)
                    .readData(config);
            instance.requireAfter(value);
            data.put(instance.address(), value);
        }
    }
}
