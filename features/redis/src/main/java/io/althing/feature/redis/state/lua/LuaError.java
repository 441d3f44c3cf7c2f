package io.althing.feature.redis.state.lua;

/// An error that `pcall` can catch.
final class LuaError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Object value;

    LuaError(Object value) {
        super(null, null, false, false);
        this.value = value;
    }

    Object value() {
        return value;
    }
}
