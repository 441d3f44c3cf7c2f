package io.althing.stacks.provider;

import com.google.protobuf.ByteString;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.json.JsonTrees;
import io.althing.stacks.provider.BlockSchema.Field;
import io.althing.stacks.provider.BlockSchema.Flag;
import io.althing.stacks.provider.BlockSchema.Nested;
import io.althing.stacks.provider.BlockSchema.Nesting;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import tfplugin6.Tfplugin6.GetProviderSchema;
import tfplugin6.Tfplugin6.Schema;

/// Converts schemas to and from the messages of Terraform's plugin protocol.
public final class WireSchemas {
    /// The protobuf field number of `write_only` in protocol 5. Protocol 6 uses the same number for
    /// `nested_type`.
    private static final int WRITE_ONLY_IN_5 = 10;

    private WireSchemas() {}

    static ProviderSchema decode(GetProviderSchema.Response wire) {
        return new ProviderSchema(
                decode(wire.getProvider()),
                each(wire.getResourceSchemasMap(), WireSchemas::decode),
                each(wire.getDataSourceSchemasMap(), WireSchemas::decode));
    }

    private static BlockSchema decode(Schema wire) {
        return block(
                wire.getVersion(),
                wire.getBlock().getAttributesList(),
                wire.getBlock().getBlockTypesList());
    }

    private static BlockSchema block(long version, List<Schema.Attribute> attributes, List<Schema.NestedBlock> blocks) {
        Map<String, Field> fields = new TreeMap<>();
        attributes.forEach(attribute -> fields.put(attribute.getName(), field(attribute)));
        Map<String, Nested> nested = new TreeMap<>();
        blocks.forEach(wire -> nested.put(
                wire.getTypeName(),
                new Nested(
                        Nesting.valueOf(wire.getNesting().name()),
                        block(
                                0,
                                wire.getBlock().getAttributesList(),
                                wire.getBlock().getBlockTypesList()),
                        wire.getMinItems(),
                        wire.getMaxItems())));
        return new BlockSchema(version, fields, nested);
    }

    private static Field field(Schema.Attribute wire) {
        Set<Flag> flags = EnumSet.allOf(Flag.class);
        flags.removeIf(flag -> !switch (flag) {
            case REQUIRED -> wire.getRequired();
            case OPTIONAL -> wire.getOptional();
            case COMPUTED -> wire.getComputed();
            case SENSITIVE -> wire.getSensitive();
            case WRITE_ONLY ->
                wire.getWriteOnly()
                        || wire.getUnknownFields()
                                .getField(WRITE_ONLY_IN_5)
                                .getVarintList()
                                .contains(1L);
        });
        if (!wire.hasNestedType()) {
            return new Field(
                    HclJson.decodeType(HclJson.parse(wire.getType().toStringUtf8())),
                    flags,
                    null,
                    wire.getDescription());
        }
        var nested = new Nested(
                Nesting.valueOf(wire.getNestedType().getNesting().name()),
                block(0, wire.getNestedType().getAttributesList(), List.of()),
                0,
                0);
        return new Field(nested.around(nested.block().type()), flags, nested, wire.getDescription());
    }

    /// Encodes a provider's schemas for protocol 6. Only attributes are encoded; nested blocks are
    /// not supported.
    public static GetProviderSchema.Response encode(ProviderSchema schema) {
        return GetProviderSchema.Response.newBuilder()
                .setProvider(encode(schema.provider()))
                .putAllResourceSchemas(each(schema.resources(), WireSchemas::encode))
                .putAllDataSourceSchemas(each(schema.dataSources(), WireSchemas::encode))
                .build();
    }

    private static Schema encode(BlockSchema schema) {
        return Schema.newBuilder()
                .setVersion(schema.version())
                .setBlock(Schema.Block.newBuilder().addAllAttributes(attributes(schema)))
                .build();
    }

    private static List<Schema.Attribute> attributes(BlockSchema schema) {
        List<Schema.Attribute> attributes = new ArrayList<>();
        schema.attributes().forEach((name, field) -> {
            var wire = Schema.Attribute.newBuilder()
                    .setName(name)
                    .setDescription(field.description())
                    .setRequired(field.is(Flag.REQUIRED))
                    .setOptional(field.is(Flag.OPTIONAL))
                    .setComputed(field.is(Flag.COMPUTED))
                    .setSensitive(field.is(Flag.SENSITIVE));
            Nested nested = field.nested();
            if (nested == null) {
                wire.setType(ByteString.copyFromUtf8(JsonTrees.write(HclJson.encodeType(field.type()))));
            } else {
                wire.setNestedType(Schema.Object.newBuilder()
                        .setNesting(Schema.Object.NestingMode.valueOf(
                                nested.nesting().name()))
                        .addAllAttributes(attributes(nested.block())));
            }
            attributes.add(wire.build());
        });
        return attributes;
    }

    private static <A, B> Map<String, B> each(Map<String, A> all, Function<A, B> change) {
        return all.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> change.apply(entry.getValue())));
    }
}
