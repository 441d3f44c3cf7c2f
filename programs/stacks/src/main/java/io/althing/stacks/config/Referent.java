package io.althing.stacks.config;

import io.althing.format.hcl.syntax.Reference;
import io.althing.format.hcl.value.Type;
import java.util.List;
import java.util.Optional;

/// The target of a reference in a module, such as the variable that `var.name` refers to.
public sealed interface Referent {
    record OfVariable(String name) implements Referent {}

    record OfLocal(String name) implements Referent {}

    record OfResource(ResourceConfig resource) implements Referent {}

    /// A reference to a module call or to one of its outputs.
    ///
    /// @param output the name of the output; empty if the reference is to the whole module
    record OfModule(ModuleConfig.Call call, Optional<String> output) implements Referent {}

    /// An attribute of `path` or `terraform`.
    record Constant() implements Referent {}

    record Missing(String problem) implements Referent {}

    static Referent of(Reference reference, ModuleConfig module) {
        List<String> names = reference.names();
        String name = names.size() > 1 ? names.get(1) : "";
        String shown = String.join(
                ".", names.subList(0, Math.min(names.size(), reference.root().equals("data") ? 3 : 2)));
        Referent missing = new Missing(shown + " is not declared in this module");
        return switch (reference.root()) {
            case "var" -> module.variables().containsKey(name) ? new OfVariable(name) : missing;
            case "local" -> module.locals().containsKey(name) ? new OfLocal(name) : missing;
            case "path", "terraform" -> new Constant();
            case "count" -> new Missing("count.index exists only in the arguments of a block with count");
            case "each" -> new Missing("each exists only in the arguments of a block with for_each");
            case "self" -> new Missing("self exists only in a postcondition");
            case "module" -> {
                ModuleConfig.Call call = module.calls().get(name);
                yield call == null ? missing : ofModule(reference, call);
            }
            default -> {
                ResourceConfig resource = module.resources().get(shown);
                yield resource == null ? missing : new OfResource(resource);
            }
        };
    }

    private static Referent ofModule(Reference reference, ModuleConfig.Call call) {
        int at = call.repetition() instanceof Repetition.Once ? 1 : 2;
        if (reference.steps().size() <= at || !reference.steps().get(at).type().equals(Type.STRING)) {
            return new OfModule(call, Optional.empty());
        }
        String output = reference.steps().get(at).asString();
        return call.module().outputs().containsKey(output)
                ? new OfModule(call, Optional.of(output))
                : new Missing("module." + call.name() + " has no output \"" + output + "\"");
    }
}
