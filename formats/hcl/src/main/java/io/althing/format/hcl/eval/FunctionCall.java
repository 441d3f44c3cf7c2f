package io.althing.format.hcl.eval;

import io.althing.format.hcl.Diagnostic;
import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.function.Builtin;
import io.althing.format.hcl.function.Builtins;
import io.althing.format.hcl.function.CallArguments;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.syntax.HclParser;
import io.althing.format.hcl.syntax.Reference;
import io.althing.format.hcl.value.Refinement;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Evaluates one function call. Most functions come from [Builtins]. This class implements those
/// that need the evaluator: `try`, `can`, `templatefile` and `templatestring`.
record FunctionCall(Evaluator evaluator, Expr.Call call, Diagnostics errors) {
    private static final int MAX_TEMPLATE_DEPTH = 16;

    /// The functions that can return null. An unknown result of any other function is never null.
    private static final Set<String> NULLABLE =
            Set.of(("element jsondecode lookup nonsensitive one sensitive templatefile"
                            + " templatestring tobool tolist tomap tonumber toset tostring yamldecode")
                    .split(" "));

    Value result() {
        String name = call.name().replace("core::", "");
        if (name.equals("try") || name.equals("can")) {
            return tryOrCan(name.equals("can"));
        }
        Builtin function = switch (name) {
            case "templatefile", "templatestring" ->
                Builtin.of("s.", Type.DYNAMIC, arguments -> template(name, arguments))
                        .partial()
                        .nulls();
            default ->
                Builtins.find(name)
                        .orElseThrow(() -> new ValueException(
                                "the function " + name + " is not supported; docs/use/hcl.md lists those that are"));
        };
        List<Value> arguments = new ArrayList<>();
        call.arguments().forEach(argument -> arguments.add(evaluator.evaluate(argument, errors)));
        if (call.expand()) {
            Value last = arguments.removeLast();
            if (!last.isKnown()) {
                return Value.UNKNOWN.sensitiveIf(last.isSensitive());
            }
            last.elements().forEach(element -> arguments.add(element.sensitiveIf(last.isSensitive())));
        }
        Surroundings surroundings = evaluator.surroundings();
        if (surroundings.planning() && (name.equals("timestamp") || name.equals("uuid"))) {
            return Value.unknown(Type.STRING, Refinement.NOT_NULL);
        }
        Value result = function.call(name, arguments, surroundings.directory());
        return NULLABLE.contains(name) ? result : result.neverNull();
    }

    private Value tryOrCan(boolean isCan) {
        if (call.expand()
                || call.arguments().isEmpty()
                || (isCan && call.arguments().size() > 1)) {
            throw new ValueException(
                    "try() takes one or more arguments, and can() takes exactly one; neither accepts ... after one");
        }
        List<String> causes = new ArrayList<>();
        for (Expr argument : call.arguments()) {
            var failures = new Diagnostics();
            Value value = evaluator.evaluate(argument, failures);
            for (Diagnostic failure : failures.all()) {
                // Do not fall back after an unsupported feature: Terraform would compute a value here, so the
                // fallback would be a wrong result.
                if (failure.message().contains("not supported")) {
                    errors.error(failure.at(), failure.message());
                    return Value.UNKNOWN;
                }
                causes.add(failure.message());
            }
            if (!failures.hasErrors()) {
                return value.isWhollyKnown()
                        ? (isCan ? Value.TRUE : value)
                        : Value.unknown(isCan ? Type.BOOL : Type.DYNAMIC)
                                .sensitiveIf(!isCan && value.containsSensitive());
            }
        }
        if (isCan) {
            return Value.FALSE;
        }
        throw new ValueException("no argument of try succeeded: " + String.join("; ", causes));
    }

    private Value template(String name, CallArguments arguments) {
        Surroundings surroundings = evaluator.surroundings();
        if (surroundings.templateDepth() >= MAX_TEMPLATE_DEPTH) {
            throw new ValueException("more than " + MAX_TEMPLATE_DEPTH + " nested templates are not supported");
        }
        boolean file = name.equals("templatefile");
        Map<String, Value> variables = arguments.get(1).entries();
        var failures = new Diagnostics();
        Expr template = HclParser.parseTemplate(
                file ? arguments.text(0) : "template", file ? arguments.fileText(0) : arguments.text(0), failures);
        for (Reference reference : Reference.in(template)) {
            if (!variables.containsKey(reference.root())) {
                failures.error(reference.at(), "the second argument has no \"" + reference.root() + '"');
            }
        }
        var inner =
                new Surroundings(surroundings.directory(), surroundings.planning(), surroundings.templateDepth() + 1);
        Value result = failures.hasErrors()
                ? Value.UNKNOWN
                : new Evaluator(Bindings.NONE, variables, inner).evaluate(template, failures);
        if (failures.hasErrors()) {
            throw new ValueException(
                    failures.all().stream().map(Diagnostic::toString).collect(Collectors.joining("; ")));
        }
        return result;
    }
}
