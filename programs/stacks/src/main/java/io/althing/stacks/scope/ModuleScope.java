package io.althing.stacks.scope;

import static java.util.Objects.requireNonNull;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.eval.Bindings;
import io.althing.format.hcl.eval.Evaluator;
import io.althing.format.hcl.syntax.Attribute;
import io.althing.format.hcl.syntax.Body;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.syntax.Reference;
import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import io.althing.stacks.config.ConfigGraph;
import io.althing.stacks.config.CustomCondition;
import io.althing.stacks.config.ModuleConfig;
import io.althing.stacks.config.Referent;
import io.althing.stacks.config.Repetition;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.provider.BlockSchema;
import io.althing.stacks.state.InstanceKey;
import io.althing.stacks.state.ModulePath;
import io.althing.stacks.state.ResourceAddress;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Evaluates expressions in one instance of a module, and caches its values. A `symbols` parameter
/// holds the names that only some expressions can use: `count`, `each`, `self`, and the iterators
/// of `dynamic` blocks.
public final class ModuleScope {
    record Caller(ModuleScope scope, ModuleConfig.Call call, Map<String, Value> symbols) {}

    private final Evaluation evaluation;
    private final ModuleConfig module;
    private final ModulePath path;
    private final @Nullable Caller caller;
    private final Map<String, Value> values = new ConcurrentHashMap<>();
    private final Map<String, Map<InstanceKey, Map<String, Value>>> instances = new ConcurrentHashMap<>();
    private final Map<String, Map<InstanceKey, ModuleScope>> children = new ConcurrentHashMap<>();

    ModuleScope(Evaluation evaluation, ModuleConfig module, ModulePath path, @Nullable Caller caller) {
        this.evaluation = evaluation;
        this.module = module;
        this.path = path;
        this.caller = caller;
    }

    public ModulePath path() {
        return path;
    }

    public ModuleConfig module() {
        return module;
    }

    /// Returns the key of each instance of a resource, with the value of `count` or `each` for that
    /// instance.
    public Map<InstanceKey, Map<String, Value>> instances(ResourceConfig resource) {
        return Evaluation.once(instances, resource.localName(), () -> expand(resource.repetition()));
    }

    /// Returns the instances of a module that this module calls.
    public Map<InstanceKey, ModuleScope> children(String name) {
        return Evaluation.once(children, name, () -> {
            ModuleConfig.Call call = requireNonNull(module.calls().get(name));
            Map<InstanceKey, ModuleScope> scopes = new LinkedHashMap<>();
            var all = evaluation.graph.isCyclic(ConfigGraph.expansionOf(call.module()))
                    ? InstanceKeys.unknown(call.repetition())
                    : expand(call.repetition());
            all.forEach((key, symbols) -> scopes.put(
                    key,
                    new ModuleScope(
                            evaluation, call.module(), path.child(name, key), new Caller(this, call, symbols))));
            return scopes;
        });
    }

    private Map<InstanceKey, Map<String, Value>> expand(Repetition repetition) {
        return evaluation.checked(errors -> InstanceKeys.of(
                repetition, isChecking(), errors, (expression, type) -> evaluate(expression, type, Map.of(), errors)));
    }

    /// Evaluates a block's body to an object of the given schema. Sensitive values keep their
    /// marks.
    public Value decode(Body body, BlockSchema schema, Map<String, Value> symbols) {
        return evaluation.checked(errors -> new BodyDecoder(this, errors).decode(body, schema, symbols));
    }

    public Value evaluate(Expr expression, Map<String, Value> symbols) {
        return evaluation.checked(errors -> evaluate(expression, Type.DYNAMIC, symbols, errors));
    }

    /// Reports each condition that is known to be false.
    public void require(List<CustomCondition> conditions, String subject, Map<String, Value> symbols) {
        if (evaluation.stage != Evaluation.Stage.BEFORE_DESTROY) {
            check(conditions, subject, symbols);
        }
    }

    private void check(List<CustomCondition> conditions, String subject, Map<String, Value> symbols) {
        evaluation.checked(errors -> {
            for (CustomCondition each : conditions) {
                Value holds = evaluate(each.condition(), Type.BOOL, symbols, errors);
                if (holds.isNull()) {
                    errors.error(each.condition().at(), "a condition must be true or false, not null");
                } else if (holds.isKnown() && !holds.asBool() && !isChecking()) {
                    Value message = evaluate(each.message(), Type.STRING, symbols, errors);
                    errors.error(
                            each.condition().at(),
                            subject + ": "
                                    + (message.isPresent() && !message.isSensitive()
                                            ? message.asString().strip().replace('\n', ' ')
                                            : "a condition is false; its message is sensitive or not known yet"));
                }
            }
            return errors;
        });
    }

    void validate(ModuleConfig.InputVariable variable) {
        variable(variable.name());
        check(variable.validations(), path.prefix() + "var." + variable.name() + " is invalid", Map.of());
    }

    private Value variable(String name) {
        ModuleConfig.InputVariable variable = requireNonNull(module.variables().get(name));
        return value("var." + name, errors -> {
            Attribute argument =
                    caller == null ? null : caller.call().arguments().get(name);
            Value given = caller == null
                    ? evaluation.inputs.get(name)
                    : argument == null
                            ? null
                            : caller.scope().evaluate(argument.expression(), Type.DYNAMIC, caller.symbols(), errors);
            Location at = argument == null ? variable.at() : argument.at();
            if (given == null || (given.isNull() && !variable.isNullable())) {
                Value absent = given == null ? Value.UNKNOWN : given;
                given = variable.fallback()
                        .map(each -> Evaluator.constant(each, errors))
                        .orElse(absent);
            }
            Value unknown = Value.unknown(variable.type().withoutOptional());
            try {
                if (given.isNull() && !variable.isNullable()) {
                    throw new ValueException("it must not be null");
                }
                Value value = Coercion.convert(given, variable.type());
                return (isChecking() ? unknown : value).sensitiveIf(variable.isSensitive());
            } catch (ValueException e) {
                errors.error(
                        at,
                        "the value of var." + name + " does not fit"
                                + (variable.isSensitive() ? " its type" : ": " + e.getMessage()));
                return unknown;
            }
        });
    }

    Value local(String name) {
        Expr expression = requireNonNull(module.locals().get(name)).expression();
        return value("local." + name, errors -> evaluate(expression, Type.DYNAMIC, Map.of(), errors));
    }

    public Value output(String name) {
        ModuleConfig.Output output = requireNonNull(module.outputs().get(name));
        return value("output." + name, errors -> {
            require(output.preconditions(), path.prefix() + "output." + name, Map.of());
            Value value = evaluate(output.value(), Type.DYNAMIC, Map.of(), errors);
            if (path.isRoot() && !output.isSensitive() && value.containsSensitive() && !isChecking()) {
                errors.error(output.at(), "output." + name + " has a sensitive value; add `sensitive = true` to it");
            }
            return value.sensitiveIf(output.isSensitive());
        });
    }

    private Value resource(ResourceConfig resource) {
        return value(resource.localName(), _ -> {
            if (isChecking()) {
                Value one = evaluation.objects.apply(resource, resource.address(path, InstanceKey.NONE));
                return switch (resource.repetition()) {
                    case Repetition.Once _ -> one;
                    case Repetition.ByCount _ -> Value.unknown(new Type.ListOf(one.type()));
                    case Repetition.ForEach _ -> Value.unknown(new Type.MapOf(one.type()));
                };
            }
            return InstanceKeys.gather(
                    resource.repetition(),
                    visibleKeys(resource),
                    key -> evaluation.objects.apply(resource, resource.address(path, key)));
        });
    }

    private Collection<InstanceKey> visibleKeys(ResourceConfig resource) {
        Supplier<Set<ResourceAddress>> visible = evaluation.visible;
        if (visible == null) {
            return instances(resource).keySet();
        }
        Stream<InstanceKey> keys = visible.get().stream()
                .filter(each -> each.equals(resource.address(path, each.key())))
                .map(ResourceAddress::key);
        if (resource.repetition() instanceof Repetition.ByCount) {
            int last = keys.mapToInt(key -> key instanceof InstanceKey.Index(int index) ? index : -1)
                    .max()
                    .orElse(-1);
            return IntStream.rangeClosed(0, last)
                    .<InstanceKey>mapToObj(InstanceKey.Index::new)
                    .toList();
        }
        return keys.filter(InstanceKey.Name.class::isInstance).toList();
    }

    /// Returns the value of a module call, with only the outputs that the expression `user` refers
    /// to. The other outputs are not evaluated, because they may depend on that expression.
    private Value called(ModuleConfig.Call call, Expr user) {
        if (isChecking() && !(call.repetition() instanceof Repetition.Once)) {
            return Value.UNKNOWN;
        }
        Set<String> used = new TreeSet<>();
        for (Reference reference : Reference.in(user)) {
            if (Referent.of(reference, module) instanceof Referent.OfModule other
                    && other.call().name().equals(call.name())) {
                used.addAll(other.output()
                        .map(Set::of)
                        .orElse(call.module().outputs().keySet()));
            }
        }
        return Evaluation.once(values, "module." + call.name() + used, () -> {
            Map<InstanceKey, ModuleScope> scopes = children(call.name());
            return used.isEmpty() && isChecking()
                    ? Value.UNKNOWN
                    : InstanceKeys.gather(
                            call.repetition(),
                            scopes.keySet(),
                            key -> Value.object(used.stream()
                                    .collect(Collectors.toMap(name -> name, requireNonNull(scopes.get(key))::output))));
        });
    }

    private Value value(String name, Function<Diagnostics, Value> compute) {
        return evaluation.graph.isCyclic(module.prefix() + name)
                ? Value.UNKNOWN
                : Evaluation.once(values, name, () -> evaluation.checked(compute));
    }

    private boolean isChecking() {
        return evaluation.stage == Evaluation.Stage.CHECK;
    }

    Value evaluate(Expr expression, Type type, Map<String, Value> symbols, Diagnostics errors) {
        Evaluator evaluator = new Evaluator(new Names(expression), evaluation.configuration.folder())
                .planning(evaluation.stage != Evaluation.Stage.APPLY);
        for (Map.Entry<String, Value> symbol : symbols.entrySet()) {
            evaluator = evaluator.with(symbol.getKey(), symbol.getValue());
        }
        return evaluator.evaluate(expression, type, errors);
    }

    private Value constants(String root) {
        if (root.equals("terraform")) {
            return Value.object(Map.of("workspace", Value.of("default")));
        }
        String folder = module.folder().toString().replace('\\', '/');
        return Value.object(Map.of(
                "module",
                Value.of(folder.isEmpty() ? "." : folder),
                "root",
                Value.of("."),
                "cwd",
                Value.of(evaluation
                        .configuration
                        .folder()
                        .toAbsolutePath()
                        .normalize()
                        .toString())));
    }

    private final class Names implements Bindings {
        private final Expr user;

        Names(Expr user) {
            this.user = user;
        }

        @Override
        public int depth(String root) {
            return switch (root) {
                case "data" -> 3;
                case "var", "local", "module" -> 2;
                default -> evaluation.graph.isResourceType(root) ? 2 : 1;
            };
        }

        @Override
        public Value value(List<String> names) {
            List<Value> steps = names.stream().skip(1).map(Value::of).toList();
            return switch (Referent.of(new Reference(names.getFirst(), steps, user.at()), module)) {
                // ConfigGraph has already reported the missing reference.
                case Referent.Missing _ -> Value.UNKNOWN;
                case Referent.Constant _ -> constants(names.getFirst());
                case Referent.OfVariable(String name) -> variable(name);
                case Referent.OfLocal(String name) -> local(name);
                case Referent.OfResource(ResourceConfig resource) -> resource(resource);
                case Referent.OfModule whole -> called(whole.call(), user);
            };
        }
    }
}
