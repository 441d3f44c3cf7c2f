/// An interpreter for Lua 5.1, as Redis scripts use it. It is deterministic, and it counts and
/// limits the steps, memory and nesting depth of each run.
///
/// A Lua value is represented by `LuaValues.NIL`, a `Boolean`, a `Double`, a `String` with one
/// character for each byte, a `LuaTable` or a `LuaFunction`. "Manual" in this package means the Lua
/// 5.1 Reference Manual.
@NullMarked
package io.althing.feature.redis.state.lua;

import org.jspecify.annotations.NullMarked;
