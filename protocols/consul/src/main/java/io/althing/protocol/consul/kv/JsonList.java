package io.althing.protocol.consul.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.format.json.JsonTrees;
import io.althing.platform.scope.WorkScope;
import io.althing.protocol.consul.http.ApiResponse;
import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/// Builds a long JSON list. Elements are encoded one by one, so that only the encoded text is kept
/// in memory.
final class JsonList {

    private final MemoryBudget memoryBudget;
    private final boolean isPretty;
    private final String tail;
    private boolean isEmpty = true;
    private byte[] text = new byte[256];
    private int size;

    /// @param memoryBudget the budget from which the memory for the text is reserved
    JsonList(MemoryBudget memoryBudget) {
        this(memoryBudget, false, "[", "]");
    }

    /// Creates a list that is part of a larger text.
    ///
    /// @param head the text before the first element, up to the opening bracket
    /// @param tail the text after the last element, from the closing bracket on
    JsonList(MemoryBudget memoryBudget, boolean isPretty, String head, String tail) {
        this.memoryBudget = memoryBudget;
        this.isPretty = isPretty;
        this.tail = tail;
        append(head.getBytes(StandardCharsets.UTF_8));
    }

    /// Appends an element.
    ///
    /// @throws MemoryBudget.Refused if the budget has no memory for the longer list
    void add(JsonNode element) {
        WorkScope.checkpoint();
        if (!isEmpty) {
            append(new byte[] {','});
        }
        isEmpty = false;
        append(JsonTrees.write(element, isPretty).getBytes(StandardCharsets.UTF_8));
    }

    private void append(byte[] more) {
        int end = Math.addExact(size, more.length);
        if (end > text.length) {
            int length = (int) Math.min(Integer.MAX_VALUE - 8, Math.max(end, 2L * text.length));
            memoryBudget.reserve(length - text.length);
            text = Arrays.copyOf(text, length);
        }
        System.arraycopy(more, 0, text, size, more.length);
        size = end;
    }

    boolean isEmpty() {
        return isEmpty;
    }

    ApiResponse end() {
        append(tail.getBytes(StandardCharsets.UTF_8));
        return new ApiResponse(200, "application/json", Bytes.wrap(Arrays.copyOf(text, size)), Map.of());
    }
}
