package io.althing.feature.redis.state.lua;

import java.util.TreeMap;
import java.util.function.Function;

/// Collects the functions and constants of a library in a table that no script can change.
final class LuaLibrary {
    private final String name;
    private final TreeMap<String, Object> members = new TreeMap<>();

    LuaLibrary(String name) {
        this.name = name;
    }

    /// Creates a library function.
    ///
    /// @param body the implementation, which returns one value, or an array for several values
    static LuaFunction function(String library, String name, Function<LuaArguments, Object> body) {
        return new LuaFunction(idOf(library + "." + name), (run, arguments) -> {
            Object result = body.apply(new LuaArguments(run, name, arguments));
            return result instanceof Object[] several ? several : new Object[] {result};
        });
    }

    /// Returns the id of a library's table or function. It is negative, so that it cannot collide
    /// with the ids that a run assigns.
    private static long idOf(String name) {
        return -1 - Integer.toUnsignedLong(name.hashCode());
    }

    LuaLibrary with(String member, Function<LuaArguments, Object> body) {
        return constant(member, function(name, member, body));
    }

    LuaLibrary constant(String member, Object value) {
        members.put(member, value);
        return this;
    }

    LuaTable table() {
        return LuaTable.readOnly(idOf(name), members);
    }
}
