package io.althing.compatibility.terraform.provider;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.eval.Evaluator;
import io.althing.format.hcl.syntax.HclParser;
import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.provider.BlockSchema;
import io.althing.stacks.provider.Provider;
import java.util.HashMap;
import java.util.Map;

/// Configurations for direct calls of a provider.
final class Configured {
    private Configured() {}

    /// Returns the object that has these arguments, and null for all others.
    static Value of(BlockSchema schema, String arguments) {
        var errors = new Diagnostics();
        Value given = Evaluator.constant(HclParser.parseExpression("test", "{" + arguments + "}", errors), errors);
        errors.throwIfAny();
        Map<String, Value> all = new HashMap<>();
        schema.attributes()
                .forEach((name, field) -> all.put(name, Coercion.convert(given.get(name), field.constraint())));
        return Value.object(all);
    }

    static Provider.Applied create(Provider provider, String type, Value configuration) {
        Provider.Planned planned = provider.plan(type, new Provider.Stored(Value.NULL), configuration, configuration);
        return provider.apply(type, Value.NULL, planned.state(), configuration);
    }
}
