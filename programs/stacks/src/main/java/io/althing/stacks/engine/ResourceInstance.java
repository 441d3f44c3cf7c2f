package io.althing.stacks.engine;

import io.althing.format.hcl.value.Value;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.provider.BlockSchema;
import io.althing.stacks.scope.Evaluation;
import io.althing.stacks.scope.ModuleScope;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.ResourceAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/// One instance of a `resource` or `data` block, with the scope and the symbols (`count` or `each`)
/// for evaluating its expressions.
record ResourceInstance(
        ResourceConfig resource, ModuleScope scope, ResourceAddress address, Map<String, Value> symbols) {
    static Map<ResourceAddress, ResourceInstance> allOf(ResourceConfig resource, Evaluation evaluation) {
        Map<ResourceAddress, ResourceInstance> all = new LinkedHashMap<>();
        for (ModuleScope scope : evaluation.scopes(resource.prefix())) {
            scope.instances(resource).forEach((key, symbols) -> {
                ResourceAddress address = resource.address(scope.path(), key);
                all.put(address, new ResourceInstance(resource, scope, address, symbols));
            });
        }
        return all;
    }

    ObjectAddress current() {
        return ObjectAddress.current(address);
    }

    /// Checks the preconditions, and evaluates the block's body to an object of the given schema.
    Value decode(BlockSchema schema) {
        requireBefore();
        return scope.decode(resource.body(), schema, symbols);
    }

    void requireBefore() {
        scope.require(resource.lifecycle().preconditions(), "precondition of " + address, symbols);
    }

    /// Checks the postconditions.
    void requireAfter(Value self) {
        Map<String, Value> more = new HashMap<>(symbols);
        more.put("self", self);
        scope.require(resource.lifecycle().postconditions(), "postcondition of " + address, more);
    }
}
