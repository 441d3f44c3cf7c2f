package io.althing.format.hcl.function;

import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A built-in HCL function: its signature and its implementation, the `body`.
///
/// By default the body gets only arguments that are converted to the parameter types, not null,
/// wholly known and without sensitive marks. The result is then marked as sensitive if any part of
/// an argument was. `accepts` changes these defaults.
///
/// @param parameters one letter for each parameter: `s` string, `n` number, `l` list of strings,
///     `L` list, `S` set, `.` anything. A final `*` repeats the last parameter zero or more times,
///     and a final `?` makes it optional
/// @param early computes the result in place of the body if an argument is unknown. It gets the
///     arguments without sensitive marks
public record Builtin(
        String parameters,
        Function<CallArguments, Value> early,
        Function<CallArguments, Value> body,
        Set<Accepts> accepts) {
    /// The special kinds of argument that are passed to the body, rather than handled by
    /// [Builtin#call].
    public enum Accepts {
        /// The body accepts null arguments.
        NULLS,
        /// The body accepts arguments that contain unknown or sensitive parts.
        PARTIAL,
        /// The body also accepts arguments that are unknown or sensitive as a whole. It must mark
        /// its result itself.
        EVERYTHING
    }

    /// Creates a function with the default treatment of arguments.
    ///
    /// @param result the type of the unknown value that is returned if an argument is unknown
    public static Builtin of(String parameters, Type result, Function<CallArguments, Value> body) {
        return new Builtin(parameters, _ -> Value.unknown(result), body, Set.of());
    }

    static Builtin text(String parameters, Function<CallArguments, String> body) {
        return of(parameters, Type.STRING, given -> Value.of(body.apply(given)));
    }

    static Builtin test(String parameters, Predicate<CallArguments> body) {
        return of(parameters, Type.BOOL, given -> Value.of(body.test(given)));
    }

    static Builtin any(String parameters, Function<CallArguments, Value> body) {
        return of(parameters, Type.DYNAMIC, body);
    }

    /// Returns a copy of this function that accepts null arguments.
    public Builtin nulls() {
        return accepting(Accepts.NULLS);
    }

    /// Returns a copy of this function that accepts arguments with unknown or sensitive parts.
    public Builtin partial() {
        return accepting(Accepts.PARTIAL);
    }

    /// Returns a copy of this function that can say more than the type if an argument is unknown.
    Builtin whileUnknown(Function<CallArguments, Value> result) {
        return new Builtin(parameters, result, body, accepts);
    }

    Builtin raw() {
        return nulls().accepting(Accepts.EVERYTHING);
    }

    private Builtin accepting(Accepts more) {
        return new Builtin(
                parameters,
                early,
                body,
                Stream.concat(accepts.stream(), Stream.of(more)).collect(Collectors.toSet()));
    }

    /// Calls the function. Relative paths are resolved against `directory`.
    ///
    /// @param name the function's name, for error messages
    /// @throws ValueException if the arguments are invalid, or the function fails
    public Value call(String name, List<Value> arguments, Path directory) {
        List<Value> converted = convert(name, arguments);
        boolean partial = accepts.contains(Accepts.PARTIAL);
        try {
            if (accepts.contains(Accepts.EVERYTHING)) {
                return body.apply(new CallArguments(converted, directory));
            }
            boolean known = converted.stream().allMatch(partial ? Value::isKnown : Value::isWhollyKnown);
            boolean sensitive =
                    converted.stream().anyMatch(partial && known ? Value::isSensitive : Value::containsSensitive);
            List<Value> plain = converted.stream()
                    .map(partial ? Value::withoutOwnMark : Value::unmarked)
                    .toList();
            return (known ? body : early)
                    .apply(new CallArguments(plain, directory))
                    .sensitiveIf(sensitive);
        } catch (ValueException | IllegalArgumentException | ArithmeticException | DateTimeException e) {
            String cause = String.valueOf(e.getMessage());
            if (arguments.stream().anyMatch(Value::containsSensitive)) {
                cause = (cause.contains("not supported") ? "this use is not supported" : "the call failed")
                        + "; the cause is not shown, because an argument is sensitive";
            }
            throw new ValueException(name + ": " + cause);
        }
    }

    private List<Value> convert(String name, List<Value> arguments) {
        String letters = parameters.replaceAll("[*?]", "");
        int least = letters.length() - (parameters.length() - letters.length());
        if (arguments.size() < least || (arguments.size() > letters.length() && !parameters.endsWith("*"))) {
            String most = parameters.endsWith("*") ? " or more" : parameters.endsWith("?") ? " or " + (least + 1) : "";
            throw new ValueException(name + " takes " + least + most + " arguments, not " + arguments.size());
        }
        List<Value> converted = new ArrayList<>();
        for (Value argument : arguments) {
            try {
                if (argument.isNull() && !accepts.contains(Accepts.NULLS)) {
                    throw new ValueException("null is not allowed");
                }
                converted.add(Coercion.convert(
                        argument, type(letters.charAt(Math.min(converted.size(), letters.length() - 1)))));
            } catch (ValueException e) {
                throw new ValueException(name + ": argument " + (converted.size() + 1) + ": " + e.getMessage());
            }
        }
        return converted;
    }

    private static Type type(char letter) {
        return switch (letter) {
            case 's' -> Type.STRING;
            case 'n' -> Type.NUMBER;
            case 'l' -> new Type.ListOf(Type.STRING);
            case 'L' -> new Type.ListOf(Type.DYNAMIC);
            case 'S' -> new Type.SetOf(Type.DYNAMIC);
            default -> Type.DYNAMIC;
        };
    }
}
