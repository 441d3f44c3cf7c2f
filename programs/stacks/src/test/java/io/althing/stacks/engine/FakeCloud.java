package io.althing.stacks.engine;

import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.provider.BlockSchema;
import io.althing.stacks.provider.BlockSchema.Field;
import io.althing.stacks.provider.BlockSchema.Flag;
import io.althing.stacks.provider.Provider;
import io.althing.stacks.provider.ProviderException;
import io.althing.stacks.provider.ProviderSchema;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// A provider of `fake_box`, whose `name` forces a replacement. Boxes fail by their `note`.
final class FakeCloud implements Provider {
    private static final BlockSchema RULE =
            new BlockSchema(0, Map.of("port", Field.of(Type.NUMBER, "", Flag.REQUIRED)), Map.of());
    private static final Type INGRESS =
            new Type.ObjectOf(Map.of("port", Type.NUMBER, "from", new Type.ListOf(RULE.type())));
    private static final BlockSchema BOX = new BlockSchema(
            0,
            Map.of(
                    "id",
                    Field.of(Type.STRING, "", Flag.COMPUTED),
                    "name",
                    Field.of(Type.STRING, "", Flag.REQUIRED),
                    "ingress",
                    Field.of(new Type.SetOf(INGRESS), "", Flag.OPTIONAL),
                    "note",
                    Field.of(Type.STRING, "", Flag.OPTIONAL)),
            Map.of("rule", new BlockSchema.Nested(BlockSchema.Nesting.LIST, RULE, 0, 0)));

    final Map<String, Value> boxes = new ConcurrentHashMap<>();
    final List<String> calls = Collections.synchronizedList(new ArrayList<>());
    final CompletableFuture<Boolean> hanging = new CompletableFuture<>();
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private final AtomicInteger ids = new AtomicInteger();

    @Override
    public ProviderSchema schema() {
        return new ProviderSchema(
                new BlockSchema(0, Map.of(), Map.of()), Map.of("fake_box", BOX), Map.of("fake_box", BOX));
    }

    @Override
    public void configure(Value configuration) {}

    @Override
    public void validateResource(String type, Value configuration) {}

    @Override
    public void validateDataSource(String type, Value configuration) {}

    @Override
    public Value upgradeState(String type, long version, String json) {
        return HclJson.decode(HclJson.parse(json), BOX.type());
    }

    @Override
    public Stored read(String type, Stored current) {
        return importResource(type, current.value().get("id").asString());
    }

    @Override
    public Planned plan(String type, Stored prior, Value proposed, Value configuration) {
        Value box = prior.value().isNull() ? proposed.with("id", Value.unknown(Type.STRING)) : proposed;
        return new Planned(new Stored(box), List.of(List.of(Value.of("name"))), false);
    }

    @Override
    public Applied apply(String type, Value prior, Stored planned, Value configuration) {
        if (planned.value().isNull()) {
            calls.add("delete " + prior.get("name").asString());
            boxes.remove(prior.get("id").asString());
            return new Applied(planned, List.of(), false);
        }
        Value box = planned.value().unmarked();
        String note = box.get("note").isNull() ? "" : box.get("note").asString();
        if (note.startsWith("refuse")) {
            return new Applied(new Stored(prior.unmarked()), List.of("bad note " + note), false);
        }
        box = prior.isNull() ? box.with("id", Value.of("box" + ids.incrementAndGet())) : box;
        calls.add((prior.isNull() ? "create " : "update ") + box.get("name").asString());
        boxes.put(box.get("id").asString(), box);
        if (note.equals("hang")) {
            hanging.complete(true);
            stopped.orTimeout(1, TimeUnit.MINUTES).join();
            return new Applied(new Stored(box), List.of("cancelled"), false);
        }
        if (note.equals("crash")) {
            throw new ProviderException("the provider has crashed");
        }
        return new Applied(new Stored(box), note.equals("half") ? List.of("only half done") : List.of(), false);
    }

    @Override
    public Stored importResource(String type, String id) {
        return new Stored(boxes.getOrDefault(id, Value.nullOf(BOX.type())));
    }

    @Override
    public Value readDataSource(String type, Value configuration) {
        return boxes.values().stream()
                .filter(box -> box.get("name").equals(configuration.get("name")))
                .findFirst()
                .orElseThrow(() -> new ProviderException("there is no such box"));
    }

    @Override
    public void stop() {
        stopped.complete(true);
    }
}
