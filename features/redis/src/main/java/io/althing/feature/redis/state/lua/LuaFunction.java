package io.althing.feature.redis.state.lua;

/// A function of a library or of the script.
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
