/// Lua 5.1 as Redis' scripts use it: deterministic, and with counted steps, memory and depth.
///
/// A value is `LuaValues.NIL`, a `Boolean`, a `Double`, a `String` whose characters stand for
/// bytes, a `LuaTable` or a `LuaFunction`. The source is the Lua 5.1 Reference Manual.
@NullMarked
package io.althing.feature.redis.state.lua;

import org.jspecify.annotations.NullMarked;
