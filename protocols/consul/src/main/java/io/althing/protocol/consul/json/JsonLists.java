package io.althing.protocol.consul.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.Collection;
import java.util.Map;

/// Converts lists and maps of strings into JSON.
public final class JsonLists {
    private JsonLists() {}

    public static JsonArray of(Collection<String> texts) {
        var array = new JsonArray(texts.size());
        texts.forEach(array::add);
        return array;
    }

    public static JsonObject of(Map<String, String> texts) {
        var object = new JsonObject();
        texts.forEach(object::addProperty);
        return object;
    }
}
