package io.althing.feature.kubernetes.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Objects for tests of decisions, as the API would store them.
public final class ExampleObjects {
    /// A Monday, 12:00 in UTC.
    public static final long NOW = Instant.parse("2026-03-02T12:00:00Z").toEpochMilli();

    private ExampleObjects() {}

    /// Reads JSON with single quotes.
    public static ObjectNode json(String text) {
        return ObjectJson.parseObject(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    /// Returns an object whose `uid` is its name, and which was created at [#NOW].
    public static ObjectNode object(ApiResource type, String name, String fields) {
        ObjectNode object = type.newObject("shop", name);
        ObjectNode given = json("{" + fields + "}");
        Metadata.of(object)
                .put("uid", name)
                .put("generation", 1)
                .put("creationTimestamp", Timestamps.seconds(NOW))
                .setAll(Metadata.of(given));
        return object.setAll(given.<ObjectNode>without("metadata"));
    }

    /// Stores the writes of a plan, and returns its events.
    public static List<String> apply(WritePlan plan, ExampleStore store) {
        List<String> events = new ArrayList<>();
        for (WritePlan.Step step : plan.steps()) {
            switch (step) {
                case WritePlan.Create(var type, var object) -> {
                    assertThat(store.get(type.keyOf(object))).isNull();
                    Metadata.of(object).put("uid", Metadata.name(object)).put("generation", 1);
                    store.put(type.keyOf(object), object);
                }
                case WritePlan.Update(var type, var object, var _) -> {
                    if (!Objects.requireNonNull(store.put(type.keyOf(object), object))
                            .path("spec")
                            .equals(object.path("spec"))) {
                        Metadata.of(object).put("generation", Metadata.generation(object) + 1);
                    }
                }
                case WritePlan.Delete(var type, var object) -> store.put(type.keyOf(object), null);
                case WritePlan.Report report -> events.add(report.reason());
            }
        }
        return events;
    }

    /// Returns a time whose date has jumped a day past [#NOW], while only `passedMillis` have passed.
    public static ClusterTime afterJump(long passedMillis) {
        return ClusterTime.of(EntryTime.of(NOW)).next(new EntryTime(NOW + 86_400_000, 0, 0, passedMillis));
    }
}
