package io.althing.feature.redis.state.lua;

import io.althing.feature.redis.state.lua.LuaSyntax.Expression;
import io.althing.feature.redis.state.lua.LuaSyntax.Prototype;
import io.althing.feature.redis.state.lua.LuaSyntax.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The variables of the function that is being parsed (manual, section 2.6).
final class FunctionScope {
    static final int LOCALS_MAX = 200;
    static final int UPVALUES_MAX = 60;

    final @Nullable FunctionScope outer;
    boolean hasVarargs;
    int loops;

    /// The visible variables, by slot.
    private final List<String> locals = new ArrayList<>();

    /// The slots of each name, with the innermost one last.
    private final TreeMap<String, List<Integer>> slotsByName = new TreeMap<>();

    private final List<Integer> captures = new ArrayList<>();
    private int slots;

    FunctionScope(@Nullable FunctionScope outer) {
        this.outer = outer;
    }

    /// Returns the first free slot.
    int size() {
        return locals.size();
    }

    boolean isTooLarge() {
        return slots > LOCALS_MAX || captures.size() > UPVALUES_MAX;
    }

    /// Declares local variables in consecutive slots, and returns the first slot.
    int declare(List<String> names) {
        for (String name : names) {
            slotsByName.computeIfAbsent(name, _ -> new ArrayList<>()).add(locals.size());
            locals.add(name);
        }
        slots = Math.max(slots, locals.size());
        return locals.size() - names.size();
    }

    /// Ends the scope of the variables in slot `size` and above.
    void truncate(int size) {
        while (locals.size() > size) {
            slotsByName.computeIfPresent(locals.removeLast(), (_, shadowed) -> {
                shadowed.removeLast();
                return shadowed.isEmpty() ? null : shadowed;
            });
        }
    }

    Expression resolve(String name, int line) {
        List<Integer> own = slotsByName.get(name);
        if (own != null) {
            return new Expression.Local(name, own.getLast());
        }
        Expression outside = outer == null ? new Expression.Global(name, line) : outer.resolve(name, line);
        return switch (outside) {
            case Expression.Local local -> capture(name, local.slot());
            case Expression.Upvalue upvalue -> capture(name, ~upvalue.index());
            default -> outside;
        };
    }

    private Expression capture(String name, Integer source) {
        int index = captures.indexOf(source);
        if (index < 0) {
            index = captures.size();
            captures.add(source);
        }
        return new Expression.Upvalue(name, index);
    }

    Prototype finish(int parameters, List<Statement> body) {
        return new Prototype(parameters, slots, List.copyOf(captures), body);
    }
}
