package io.althing.format.hcl.function;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Value;
import io.althing.format.json.JsonTrees;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

/// HCL's functions for encodings, hashes and UUIDs, such as `jsonencode` and `sha256`.
final class EncodingFunctions {
    private static final Map<String, String> HASHES =
            Map.of("md5", "MD5", "sha1", "SHA-1", "sha256", "SHA-256", "sha512", "SHA-512");
    private static final Map<String, String> NAMESPACES = Map.of("dns", "0", "url", "1", "oid", "2", "x500", "4");

    private EncodingFunctions() {}

    static void addTo(Map<String, Builtin> table) {
        table.put("jsonencode", Builtin.text(".", given -> json(given.get(0))).nulls());
        table.put("jsondecode", Builtin.any("s", given -> HclJson.infer(HclJson.parse(given.text(0)))));
        table.put(
                "yamlencode",
                Builtin.text(".", given -> YamlValues.encode(given.get(0))).nulls());
        table.put("yamldecode", Builtin.any("s", given -> YamlValues.decode(given.text(0))));
        table.put("csvdecode", Builtin.any("s", given -> CsvRows.decode(given.text(0))));
        table.put(
                "base64encode", Builtin.text("s", given -> base64(given.text(0).getBytes(UTF_8))));
        table.put("filebase64", Builtin.text("s", given -> base64(given.fileBytes(0))));
        table.put("base64decode", Builtin.text("s", given -> {
            String text = given.text(0).replaceAll("[\r\n]", "");
            CallArguments.require(text.length() % 4 == 0, "the text is not padded Base64");
            return CallArguments.utf8(Base64.getDecoder().decode(text));
        }));
        table.put(
                "urlencode",
                Builtin.text(
                        "s",
                        given -> URLEncoder.encode(given.text(0), UTF_8)
                                .replace("*", "%2A")
                                .replace("%7E", "~")));
        table.put("urldecode", Builtin.text("s", given -> URLDecoder.decode(given.text(0), UTF_8)));
        table.put("uuid", Builtin.text("", _ -> UUID.randomUUID().toString()));
        table.put("uuidv5", Builtin.text("ss", EncodingFunctions::namedUuid));
        HASHES.forEach((name, algorithm) -> {
            Function<CallArguments, byte[]> ofText =
                    given -> hash(algorithm, given.text(0).getBytes(UTF_8));
            Map.<String, Function<CallArguments, byte[]>>of(
                            "", ofText, "file", given -> hash(algorithm, given.fileBytes(0)))
                    .forEach((prefix, hash) -> {
                        table.put(prefix + name, Builtin.text("s", hash.andThen(HexFormat.of()::formatHex)));
                        if (name.equals("sha256") || name.equals("sha512")) {
                            table.put(
                                    prefix + "base64" + name,
                                    Builtin.text("s", hash.andThen(EncodingFunctions::base64)));
                        }
                    });
        });
    }

    /// Encodes a value as JSON. Like Go's encoder, it escapes `<`, `>` and `&`.
    static String json(Value value) {
        return JsonTrees.write(HclJson.encode(value))
                .replace("<", "\\u003c")
                .replace(">", "\\u003e")
                .replace("&", "\\u0026");
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] hash(String algorithm, byte[] bytes) {
        try {
            return MessageDigest.getInstance(algorithm).digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String namedUuid(CallArguments given) {
        String digit = NAMESPACES.get(given.text(0));
        UUID space =
                UUID.fromString(digit == null ? given.text(0) : "6ba7b81" + digit + "-9dad-11d1-80b4-00c04fd430c8");
        byte[] name = given.text(1).getBytes(UTF_8);
        ByteBuffer hash = ByteBuffer.wrap(hash(
                "SHA-1",
                ByteBuffer.allocate(16 + name.length)
                        .putLong(space.getMostSignificantBits())
                        .putLong(space.getLeastSignificantBits())
                        .put(name)
                        .array()));
        return new UUID((hash.getLong() & ~0xF000L) | 0x5000L, (hash.getLong() & (-1L >>> 2)) | Long.MIN_VALUE)
                .toString();
    }
}
