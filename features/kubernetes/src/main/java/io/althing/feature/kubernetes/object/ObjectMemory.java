package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Estimates the bytes of heap that an object needs as a parsed tree. That can be 60 times the size
/// of its JSON.
public final class ObjectMemory {
    /// The estimated size of one node, including its entry in its parent. An object or an array
    /// counts twice.
    private static final int VALUE_BYTES = 100;

    private static final byte[] MANAGED_FIELDS = "\"managedFields\":".getBytes(StandardCharsets.UTF_8);
    private static final int METADATA_DEPTH = 2;

    private ObjectMemory() {}

    public static long of(JsonNode value) {
        long bytes = value.isContainerNode() ? 2 * VALUE_BYTES : VALUE_BYTES;
        for (JsonNode part : value) {
            bytes += of(part);
        }
        return value.isTextual() ? bytes + value.textValue().length() : bytes;
    }

    /// Estimates the size of the tree from its JSON, without parsing it.
    ///
    /// @param json compact JSON, without white space
    public static long of(byte[] json) {
        return scan(json, true);
    }

    /// Estimates the size of the tree from its JSON, but counts `metadata.managedFields` only as
    /// text, because controllers build no tree for it.
    public static long withoutManagedFields(byte[] json) {
        return scan(json, false);
    }

    private static long scan(byte[] json, boolean countsAll) {
        long values = 1;
        int depth = 0;
        boolean isCounted = true;
        for (int i = 0; i < json.length; i++) {
            switch (json[i]) {
                case '"' -> {
                    if (depth == METADATA_DEPTH && !countsAll) {
                        int end = Math.min(json.length, i + MANAGED_FIELDS.length);
                        isCounted = !Arrays.equals(json, i, end, MANAGED_FIELDS, 0, MANAGED_FIELDS.length);
                    }
                    i = endOfText(json, i);
                }
                case '{', '[' -> {
                    depth++;
                    values += !isCounted ? 0 : json[i + 1] == '}' || json[i + 1] == ']' ? 1 : 2;
                }
                case '}', ']' -> isCounted |= --depth <= METADATA_DEPTH;
                case ',' -> values += isCounted ? 1 : 0;
                default -> {}
            }
        }
        return json.length + values * VALUE_BYTES;
    }

    private static int endOfText(byte[] json, int start) {
        int at = start + 1;
        while (json[at] != '"') {
            at += json[at] == '\\' ? 2 : 1;
        }
        return at;
    }
}
