package io.althing.protocol.consul.kv;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import io.althing.protocol.consul.http.ApiResponse;
import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/// Builds a long JSON list. Elements are encoded one by one, so that only the encoded text is kept
/// in memory.
final class JsonList {
    private static final Gson GSON =
            new GsonBuilder().serializeNulls().disableHtmlEscaping().create();

    private final MemoryBudget memoryBudget;
    private byte[] text = new byte[256];
    private int size;

    /// @param memoryBudget the budget from which the memory for the text is reserved
    JsonList(MemoryBudget memoryBudget) {
        this.memoryBudget = memoryBudget;
        append(new byte[] {'['});
    }

    /// Appends an element.
    ///
    /// @throws MemoryBudget.Refused if the budget has no memory for the longer list
    void add(JsonElement element) {
        if (size > 1) {
            append(new byte[] {','});
        }
        append(GSON.toJson(element).getBytes(StandardCharsets.UTF_8));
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
        return size == 1;
    }

    ApiResponse end() {
        append(new byte[] {']'});
        return new ApiResponse(200, "application/json", Bytes.wrap(Arrays.copyOf(text, size)), Map.of());
    }
}
