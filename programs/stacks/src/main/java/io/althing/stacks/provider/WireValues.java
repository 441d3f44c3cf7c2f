package io.althing.stacks.provider;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Decimals;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Refinement;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.msgpack.core.MessagePack;
import org.msgpack.core.MessagePackException;
import org.msgpack.core.MessagePacker;
import org.msgpack.core.MessageUnpacker;
import tfplugin6.Tfplugin6.DynamicValue;

/// Converts values to and from the MessagePack encoding of Terraform's plugin protocol. Both
/// directions need the value's type from the schema.
public final class WireValues {
    /// The MessagePack extension for an unknown value with refinements.
    private static final byte REFINED_UNKNOWN = 12;

    private WireValues() {}

    /// Encodes a value of `type`. Sensitive marks are dropped.
    public static DynamicValue encode(Value value, Type type) {
        try (var out = MessagePack.newDefaultBufferPacker()) {
            write(out, Coercion.convert(value, type), type);
            return DynamicValue.newBuilder()
                    .setMsgpack(ByteString.copyFrom(out.toByteArray()))
                    .build();
        } catch (IOException | ValueException e) {
            throw new ProviderException("a value does not fit the provider's schema: " + e.getMessage());
        }
    }

    /// Decodes MessagePack or JSON. An empty message is a null value.
    public static Value decode(DynamicValue wire, Type type) {
        try (var in = MessagePack.newDefaultUnpacker(wire.getMsgpack().toByteArray())) {
            return in.hasNext()
                    ? read(in, type)
                    : wire.getJson().isEmpty()
                            ? Value.nullOf(type)
                            : HclJson.decode(HclJson.parse(wire.getJson().toStringUtf8()), type);
        } catch (IOException | MessagePackException | ValueException | NumberFormatException e) {
            throw new ProviderException("a received value does not fit the provider's schema: " + e.getMessage());
        }
    }

    private static void write(MessagePacker out, Value value, Type type) throws IOException {
        if (type.isDynamic() && !value.type().isDynamic()) {
            byte[] json = JsonTrees.write(HclJson.encodeType(value.type())).getBytes(UTF_8);
            write(out.packArrayHeader(2).packBinaryHeader(json.length).writePayload(json), value, value.type());
        } else if (!value.isKnown()) {
            out.packExtensionTypeHeader((byte) 0, 1).writePayload(new byte[1]);
        } else if (value.isNull()) {
            out.packNil();
        } else if (type.isMapping()) {
            out.packMapHeader(value.entries().size());
            for (var entry : value.entries().entrySet()) {
                write(out.packString(entry.getKey()), entry.getValue(), HclJson.partType(type, entry.getKey()));
            }
        } else if (type.isSequence()) {
            out.packArrayHeader(value.elements().size());
            for (int i = 0; i < value.elements().size(); i++) {
                write(out, value.elements().get(i), HclJson.partType(type, i));
            }
        } else if (type.equals(Type.STRING)) {
            out.packString(value.asString());
        } else if (type.equals(Type.BOOL)) {
            out.packBoolean(value.asBool());
        } else if (value.asNumber().scale() == 0
                && value.asNumber().unscaledValue().bitLength() < Long.SIZE) {
            out.packLong(value.asLong());
        } else {
            out.packString(value.asNumber().toPlainString());
        }
    }

    private static Value read(MessageUnpacker in, Type type) throws IOException {
        var format = in.getNextFormat().getValueType();
        if (format.isExtensionType()) {
            var header = in.unpackExtensionTypeHeader();
            byte[] payload = in.readPayload(header.getLength());
            return header.getType() == REFINED_UNKNOWN ? Value.unknown(type, refinement(payload)) : Value.unknown(type);
        } else if (format.isNilType()) {
            in.skipValue();
            return Value.nullOf(type);
        } else if (type.isDynamic()) {
            in.unpackArrayHeader();
            return read(in, HclJson.decodeType(HclJson.parse(in.unpackString())));
        } else if (type.isMapping()) {
            Map<String, Value> entries = new HashMap<>();
            for (int left = in.unpackMapHeader(); left > 0; left--) {
                String name = in.unpackString();
                entries.put(name, read(in, HclJson.partType(type, name)));
            }
            if (type instanceof Type.ObjectOf && entries.size() != type.parts().size()) {
                throw new ValueException("an object lacks attributes");
            }
            return Value.nullOf(type).withEntries(entries);
        } else if (type.isSequence()) {
            List<Value> elements = new ArrayList<>();
            for (int left = in.unpackArrayHeader(); left > 0; left--) {
                elements.add(read(in, HclJson.partType(type, elements.size())));
            }
            return Value.nullOf(type).withElements(elements);
        } else if (type.equals(Type.STRING)) {
            return Value.of(in.unpackString());
        } else if (type.equals(Type.BOOL)) {
            return Value.of(in.unpackBoolean());
        }
        return Value.of(
                format.isIntegerType()
                        ? new BigDecimal(in.unpackBigInteger())
                        : format.isFloatType()
                                ? BigDecimal.valueOf(in.unpackDouble())
                                : Decimals.parse(in.unpackString()));
    }

    /// Decodes the refinements of an unknown value, which are a map with numbered keys. An
    /// exclusive bound is read as an inclusive one, which says less but is still true.
    private static Refinement refinement(byte[] payload) throws IOException {
        boolean isNotNull = false;
        String prefix = "";
        BigDecimal min = null;
        BigDecimal max = null;
        Type bound = new Type.TupleOf(List.of(Type.NUMBER, Type.BOOL));
        try (var in = MessagePack.newDefaultUnpacker(payload)) {
            for (int left = in.unpackMapHeader(); left > 0; left--) {
                switch (in.unpackInt()) {
                    case 1 -> isNotNull = !in.unpackBoolean();
                    case 2 -> prefix = in.unpackString();
                    case 3 -> min = read(in, bound).elements().getFirst().asNumber();
                    case 4 -> max = read(in, bound).elements().getFirst().asNumber();
                    case 5 -> min = BigDecimal.valueOf(in.unpackLong());
                    case 6 -> max = BigDecimal.valueOf(in.unpackLong());
                    default -> in.skipValue();
                }
            }
        }
        return new Refinement(isNotNull, prefix, min, max);
    }
}
