package io.althing.format.hcl.function;

import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Decimals;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/// HCL's numeric functions, such as `ceil` and `max`.
final class NumberFunctions {
    private static final String DIGITS = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

    private NumberFunctions() {}

    static void addTo(Map<String, Builtin> table) {
        table.put("abs", number("n", given -> given.number(0).abs()));
        table.put("ceil", number("n", given -> given.number(0).setScale(0, RoundingMode.CEILING)));
        table.put("floor", number("n", given -> given.number(0).setScale(0, RoundingMode.FLOOR)));
        table.put(
                "signum",
                number("n", given -> BigDecimal.valueOf(Long.signum(given.get(0).asLong()))));
        table.put(
                "min",
                number(
                        "nn*",
                        given -> Collections.min(
                                given.all().stream().map(Value::asNumber).toList())));
        table.put(
                "max",
                number(
                        "nn*",
                        given -> Collections.max(
                                given.all().stream().map(Value::asNumber).toList())));
        table.put(
                "pow",
                number(
                        "nn",
                        given -> finite(StrictMath.pow(
                                given.number(0).doubleValue(), given.number(1).doubleValue()))));
        table.put(
                "log",
                number(
                        "nn",
                        given -> finite(StrictMath.log(given.number(0).doubleValue())
                                / StrictMath.log(given.number(1).doubleValue()))));
        table.put(
                "sum",
                number(
                        ".",
                        given -> given.elements(0).stream()
                                .map(element ->
                                        Coercion.convert(element, Type.NUMBER).asNumber())
                                .reduce(Decimals::add)
                                .orElseThrow(() -> new ValueException("the list is empty"))));
        table.put("parseint", number(".n", given -> new BigDecimal(parse(given.text(0), given.integer(1)))));
    }

    private static Builtin number(String parameters, Function<CallArguments, BigDecimal> body) {
        return Builtin.of(parameters, Type.NUMBER, given -> Value.of(body.apply(given)));
    }

    private static BigDecimal finite(double number) {
        CallArguments.require(Double.isFinite(number), "results that are not finite are not supported");
        return BigDecimal.valueOf(number);
    }

    private static BigInteger parse(String text, int base) {
        CallArguments.require(base >= 2 && base <= DIGITS.length(), "the base must be between 2 and 62");
        String digits = (base <= 36 ? text.toLowerCase(Locale.ROOT) : text).replaceFirst("^[-+]", "");
        CallArguments.require(!digits.isEmpty(), "the string has no digits");
        BigInteger number = BigInteger.ZERO;
        for (int i = 0; i < digits.length(); i++) {
            int digit = DIGITS.indexOf(digits.charAt(i));
            CallArguments.require(digit >= 0 && digit < base, "the string is not a whole number in base " + base);
            number = number.multiply(BigInteger.valueOf(base)).add(BigInteger.valueOf(digit));
        }
        return text.startsWith("-") ? number.negate() : number;
    }
}
