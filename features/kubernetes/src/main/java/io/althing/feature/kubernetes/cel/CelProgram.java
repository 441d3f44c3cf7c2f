package io.althing.feature.kubernetes.cel;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.platform.program.Steps;
import io.althing.store.data.Limit;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A compiled expression whose variables are JSON trees. Immutable.
public final class CelProgram {
    @Limit(of = "CEL expression", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int LENGTH_MAX = 100_000;

    private static final int COMPILE_STEPS = 50;

    /// The declaration of a variable that an expression may use.
    ///
    /// @param schema the structural schema against which field names and types are checked; a
    ///     missing node for none
    /// @param isOptional whether the expression sees the value as an optional, which is empty for a
    ///     missing node
    public record Variable(String name, JsonNode schema, boolean isOptional) {}

    private final List<Variable> declared;
    private final Code code;
    private final int variablesMax;
    private final Set<String> usedNames;

    /// Compiles an expression.
    ///
    /// @param result the expected type of the result: `Boolean`, `String`, or `Object` for any type
    /// @throws CelException if the expression is invalid, or uses an undeclared variable, field or
    ///     function
    /// @throws ProgramException if a regular expression is invalid, or the budget of steps is used
    ///     up
    public CelProgram(String text, Class<?> result, List<Variable> declared, Steps steps) {
        if (text.length() > LENGTH_MAX) {
            throw new CelException("the expression is longer than " + LENGTH_MAX + " characters");
        }
        steps.charge((long) COMPILE_STEPS * text.length());
        var compiler = new CelCompiler(steps);
        for (Variable each : declared) {
            CelType type = CelType.of(each.schema());
            compiler.declare(each.name(), each.isOptional() ? type.within(Optional.class) : type);
        }
        this.declared = declared;
        this.code = compiler.compile(CelParser.parse(text)).expecting(result);
        this.variablesMax = compiler.variablesMax;
        this.usedNames = Set.copyOf(compiler.usedNames);
    }

    public boolean uses(String variable) {
        return usedNames.contains(variable);
    }

    /// Evaluates the expression.
    ///
    /// @param values the values of the declared variables, in their order: JSON trees, or maps of
    ///     earlier results
    /// @throws CelException if the evaluation fails, for example because a field is absent
    /// @throws ProgramException if the budget of steps is used up
    public <T> T evaluate(Class<T> result, Steps steps, Object... values) {
        Object[] variables = new Object[variablesMax];
        for (int i = 0; i < values.length; i++) {
            Object value = values[i] instanceof JsonNode tree
                    ? JsonValues.of(tree, declared.get(i).schema(), steps)
                    : values[i];
            variables[i] = declared.get(i).isOptional()
                    ? Optional.of(value).filter(each -> each != CelValues.Null.NULL)
                    : value;
        }
        return Code.as(result, code.run(variables, steps));
    }
}
