package io.althing.feature.redis.state.lua;

import static io.althing.feature.redis.state.lua.LuaValues.NONE;

import java.util.HexFormat;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntBinaryOperator;

/// The Lua libraries `math` (manual, section 5.6) and `bit` (Lua BitOp). They use `StrictMath`,
/// which gives the same results on all machines.
final class MathLibrary {
    static final LuaTable MATH = new LuaLibrary("math")
            .constant("pi", Math.PI)
            .constant("huge", Double.POSITIVE_INFINITY)
            .with("abs", in -> Math.abs(in.number(1)))
            .with("floor", in -> Math.floor(in.number(1)))
            .with("ceil", in -> Math.ceil(in.number(1)))
            .with("max", in -> extreme(in, 1))
            .with("min", in -> extreme(in, -1))
            .with("fmod", in -> slow(in, x -> x % in.number(2)))
            .with("mod", in -> slow(in, x -> x % in.number(2)))
            .with("modf", in -> new Object[] {
                whole(in.number(1)), Double.isInfinite(in.number(1)) ? 0 : in.number(1) - whole(in.number(1))
            })
            .with("pow", in -> slow(in, x -> StrictMath.pow(x, in.number(2))))
            .with("ldexp", in -> Math.scalb(in.number(1), in.integer(2)))
            .with("atan2", in -> slow(in, x -> StrictMath.atan2(x, in.number(2))))
            .with("sqrt", in -> StrictMath.sqrt(in.number(1)))
            .with("exp", in -> slow(in, StrictMath::exp))
            .with("log", in -> slow(in, StrictMath::log))
            .with("log10", in -> slow(in, StrictMath::log10))
            .with("sin", in -> slow(in, StrictMath::sin))
            .with("cos", in -> slow(in, StrictMath::cos))
            .with("tan", in -> slow(in, StrictMath::tan))
            .with("asin", in -> slow(in, StrictMath::asin))
            .with("acos", in -> slow(in, StrictMath::acos))
            .with("atan", in -> slow(in, StrictMath::atan))
            .with("deg", in -> in.number(1) / (Math.PI / 180))
            .with("rad", in -> in.number(1) * (Math.PI / 180))
            .with("random", MathLibrary::random)
            .with("randomseed", in -> {
                in.run.randomState = (long) in.integer(1) << 16 | 0x330E;
                return NONE;
            })
            .table();

    static final LuaTable BIT = new LuaLibrary("bit")
            .with("tobit", in -> (double) bits(in, 1))
            .with("bnot", in -> (double) ~bits(in, 1))
            .with("band", in -> folded(in, (a, b) -> a & b))
            .with("bor", in -> folded(in, (a, b) -> a | b))
            .with("bxor", in -> folded(in, (a, b) -> a ^ b))
            .with("lshift", in -> (double) (bits(in, 1) << bits(in, 2)))
            .with("rshift", in -> (double) (bits(in, 1) >>> bits(in, 2)))
            .with("arshift", in -> (double) (bits(in, 1) >> bits(in, 2)))
            .with("rol", in -> (double) Integer.rotateLeft(bits(in, 1), bits(in, 2)))
            .with("ror", in -> (double) Integer.rotateRight(bits(in, 1), bits(in, 2)))
            .with("bswap", in -> (double) Integer.reverseBytes(bits(in, 1)))
            .with("tohex", MathLibrary::hexadecimal)
            .table();

    private MathLibrary() {}

    private static Object slow(LuaArguments in, DoubleUnaryOperator function) {
        in.run.step(10);
        return function.applyAsDouble(in.number(1));
    }

    private static double whole(double number) {
        return number < 0 ? Math.ceil(number) : Math.floor(number);
    }

    private static Object extreme(LuaArguments in, int sign) {
        double best = in.number(1);
        for (int i = 2; i <= in.count(); i++) {
            best = sign * in.number(i) > sign * best ? in.number(i) : best;
        }
        return best;
    }

    /// Implements `math.random`. It uses POSIX's generator `lrand48`, as Redis does, so that a seed
    /// gives the same numbers.
    private static Object random(LuaArguments in) {
        Long seeded = in.run.randomState;
        long state = seeded != null ? seeded : Long.rotateLeft(in.run.host.randomSeed() * 0x9E3779B97F4A7C15L, 29);
        state = (state * 0x5DEECE66DL + 0xB) & ((1L << 48) - 1);
        in.run.randomState = state;
        double fraction = (double) ((state >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
        if (in.count() == 0) {
            return fraction;
        } else if (in.count() > 2) {
            throw in.run.error("wrong number of arguments");
        }
        double low = in.count() == 1 ? 1 : in.integer(1);
        double high = in.integer(in.count());
        if (low > high) {
            throw in.bad(in.count(), "interval is empty");
        }
        return Math.floor(fraction * (high - low + 1)) + low;
    }

    /// Converts an argument to a 32-bit integer. Adding the constant leaves the rounded number in
    /// the low bits of the double.
    private static int bits(LuaArguments in, int position) {
        return (int) Double.doubleToLongBits(in.number(position) + 0x1.8p52);
    }

    private static Object folded(LuaArguments in, IntBinaryOperator operator) {
        int result = bits(in, 1);
        for (int i = 2; i <= in.count(); i++) {
            result = operator.applyAsInt(result, bits(in, i));
        }
        return (double) result;
    }

    private static Object hexadecimal(LuaArguments in) {
        long digits = in.has(2) ? bits(in, 2) : 8;
        HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
        return in.run.counted(format.toHexDigits(bits(in, 1), (int) Math.min(Math.abs(digits), 8)));
    }
}
