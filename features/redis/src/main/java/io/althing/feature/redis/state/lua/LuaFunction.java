package io.althing.feature.redis.state.lua;

/// A Lua function value, which is either a library function or a closure defined by the script.
final class LuaFunction {
    interface Body {
        Object[] call(ScriptRun run, Object[] arguments);
    }

    private final long id;
    private final Body body;

    LuaFunction(long id, Body body) {
        this.id = id;
        this.body = body;
    }

    long id() {
        return id;
    }

    Object[] call(ScriptRun run, Object... arguments) {
        run.enter();
        return run.leave(body.call(run, arguments));
    }
}
