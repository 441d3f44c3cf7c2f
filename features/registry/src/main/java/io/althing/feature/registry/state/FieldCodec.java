package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.TaggedAddress;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Flags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The parts that requests in the log and stored records have in common, as bytes. Both are on disk:
/// fields are only ever added at the end.
final class FieldCodec {
    /// Longer durations count as this one.
    private static final Duration DURATION_MAX = Duration.ofDays(36_500);

    private static final int IS_TAG_OVERRIDE_ENABLED = 0;

    private static final Health[] HEALTHS = Health.values();
    private static final InstanceState[] STATES = InstanceState.values();
    private static final CheckKind[] KINDS = CheckKind.values();

    private FieldCodec() {}

    static Health readHealth(ByteReader in) {
        return Flags.readEnum(HEALTHS, in);
    }

    static InstanceState readState(ByteReader in) {
        return Flags.readEnum(STATES, in);
    }

    /// Without the name.
    static void writeNode(ByteWriter out, Node node) {
        out.writeText(node.id()).writeText(node.address());
        writeTexts(out, node.labels());
        writeTexts(out, node.taggedAddresses());
    }

    static Node readNode(String name, ByteReader in) {
        String id = in.readText();
        String address = in.readText();
        var labels = readTexts(in);
        return new Node(name, id, address, readTexts(in), labels);
    }

    /// Without its identity and service.
    static void writeInstance(ByteWriter out, Instance instance) {
        out.writeByte(Flags.of(instance.isTagOverrideEnabled()));
        out.writeText(instance.address()).writeVarint(instance.port());
        out.writeVarint(instance.passingWeight()).writeVarint(instance.warningWeight());
        out.writeVarint(instance.tags().size());
        instance.tags().forEach(out::writeText);
        writeTexts(out, instance.labels());
        out.writeVarint(instance.taggedAddresses().size());
        instance.taggedAddresses()
                .forEach((purpose, address) ->
                        out.writeText(purpose).writeText(address.address()).writeVarint(address.port()));
    }

    static Instance readInstance(InstanceId id, String service, ByteReader in) {
        int flags = in.readByte();
        String address = in.readText();
        int port = (int) in.readVarint();
        int passingWeight = (int) in.readVarint();
        int warningWeight = (int) in.readVarint();
        int tagCount = in.readCount();
        List<String> tags = new ArrayList<>(tagCount);
        for (int i = 0; i < tagCount; i++) {
            tags.add(in.readText());
        }
        var labels = readTexts(in);
        var addresses = new TreeMap<String, TaggedAddress>();
        for (int i = in.readCount(); i > 0; i--) {
            addresses.put(in.readText(), new TaggedAddress(in.readText(), (int) in.readVarint()));
        }
        return new Instance(
                id,
                service,
                address,
                port,
                tags,
                labels,
                addresses,
                passingWeight,
                warningWeight,
                Flags.has(flags, IS_TAG_OVERRIDE_ENABLED));
    }

    static void writeDefinition(ByteWriter out, CheckDefinition definition) {
        out.writeByte(definition.kind().ordinal()).writeText(definition.target());
        writeTexts(out, definition.options());
        writeDuration(out, definition.interval());
        writeDuration(out, definition.timeout());
        out.writeVarint(definition.successesBeforePassing())
                .writeVarint(definition.failuresBeforeWarning())
                .writeVarint(definition.failuresBeforeCritical());
        writeDuration(out, definition.deregisterAfter());
        out.writeText(definition.agent());
    }

    static CheckDefinition readDefinition(ByteReader in) {
        return new CheckDefinition(
                Flags.readEnum(KINDS, in),
                in.readText(),
                readTexts(in),
                readDuration(in),
                readDuration(in),
                (int) in.readVarint(),
                (int) in.readVarint(),
                (int) in.readVarint(),
                readDuration(in),
                in.readText());
    }

    private static void writeDuration(ByteWriter out, Duration duration) {
        boolean isTooLong = duration.compareTo(DURATION_MAX) > 0;
        out.writeVarint(duration.isNegative() ? 0 : (isTooLong ? DURATION_MAX : duration).toMillis());
    }

    private static Duration readDuration(ByteReader in) {
        return Duration.ofMillis(in.readVarint());
    }

    private static void writeTexts(ByteWriter out, SortedMap<String, String> texts) {
        out.writeVarint(texts.size());
        texts.forEach((name, text) -> out.writeText(name).writeText(text));
    }

    private static SortedMap<String, String> readTexts(ByteReader in) {
        var texts = new TreeMap<String, String>();
        for (int i = in.readCount(); i > 0; i--) {
            texts.put(in.readText(), in.readText());
        }
        return texts;
    }
}
