package io.althing.format.hcl.function;

import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// HCL's functions for IP address ranges in CIDR notation, such as `cidrsubnet`.
final class CidrFunctions {
    private record Prefix(BigInteger start, int length, int bits) {
        static Prefix parse(String text) {
            CallArguments.require(
                    !text.matches(".*:.*\\..*"), "IPv4 addresses within IPv6 addresses are not supported");
            CallArguments.require(
                    text.matches("(\\d+(\\.\\d+){3}|[\\p{XDigit}:]*:[\\p{XDigit}:]*)/\\d{1,3}"),
                    "expected a range such as 10.0.0.0/16");
            int slash = text.indexOf('/');
            byte[] address = InetAddress.ofLiteral(text.substring(0, slash)).getAddress();
            int length = Integer.parseInt(text.substring(slash + 1));
            int bits = address.length * 8;
            CallArguments.require(length <= bits, "the prefix is longer than the address");
            return new Prefix(
                    new BigInteger(1, address).shiftRight(bits - length).shiftLeft(bits - length), length, bits);
        }

        BigInteger size() {
            return BigInteger.ONE.shiftLeft(bits - length);
        }

        Prefix subnet(int more, BigInteger index) {
            CallArguments.require(more >= 0 && index.signum() >= 0, "negative bits and numbers are not supported");
            CallArguments.require(more <= bits - length, "the address has too few bits for this subnet");
            CallArguments.require(index.bitLength() <= more, "the number is outside the range");
            return new Prefix(start.add(index.shiftLeft(bits - length - more)), length + more, bits);
        }

        String address(BigInteger address) {
            int width = bits == 32 ? 8 : 16;
            String text = IntStream.rangeClosed(1, bits / width)
                    .map(i -> address.shiftRight(bits - i * width).intValue() & ((1 << width) - 1))
                    .mapToObj(part -> Integer.toString(part, bits == 32 ? 10 : 16))
                    .collect(Collectors.joining(bits == 32 ? "." : ":"));
            for (int zeros = 8; zeros >= 2 && bits > 32 && !text.contains("::"); zeros--) {
                text = text.replaceFirst("(^|:)0(:0){" + (zeros - 1) + "}(:|$)", "::");
            }
            return text;
        }

        @Override
        public String toString() {
            return address(start) + "/" + length;
        }
    }

    private CidrFunctions() {}

    static void addTo(Map<String, Builtin> table) {
        table.put("cidrhost", Builtin.text("sn", given -> {
            Prefix range = Prefix.parse(given.text(0));
            BigInteger host = given.number(1).toBigIntegerExact();
            CallArguments.require(range.size().add(host).signum() >= 0, "the number is outside the range");
            return range.address(range.subnet(
                            range.bits() - range.length(),
                            host.signum() < 0 ? range.size().add(host) : host)
                    .start());
        }));
        table.put("cidrnetmask", Builtin.text("s", given -> {
            Prefix range = Prefix.parse(given.text(0));
            CallArguments.require(range.bits() == 32, "only IPv4 has netmasks");
            return range.address(range.size().negate());
        }));
        table.put(
                "cidrsubnet",
                Builtin.text(
                        "snn",
                        given -> Prefix.parse(given.text(0))
                                .subnet(given.integer(1), given.number(2).toBigIntegerExact())
                                .toString()));
        table.put("cidrsubnets", Builtin.of("sn*", new Type.ListOf(Type.STRING), CidrFunctions::subnets));
    }

    private static Value subnets(CallArguments given) {
        Prefix range = Prefix.parse(given.text(0));
        List<String> subnets = new ArrayList<>();
        BigInteger used = BigInteger.ZERO;
        for (Value more : given.from(1)) {
            CallArguments.require(more.asInt() >= 1, "a subnet needs at least one more bit");
            BigInteger size = range.subnet(more.asInt(), BigInteger.ZERO).size();
            BigInteger index = used.add(size).subtract(BigInteger.ONE).divide(size);
            subnets.add(range.subnet(more.asInt(), index).toString());
            used = index.add(BigInteger.ONE).multiply(size);
        }
        return Value.strings(subnets);
    }
}
