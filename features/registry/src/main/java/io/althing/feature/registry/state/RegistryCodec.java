package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.store.command.Command;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Requests as bytes in the log. The format is on disk: numbers are never reused, a changed set of
/// fields gets a new number, and an unknown one is an error.
final class RegistryCodec {
    private static final int PUT_NODE = 1;
    private static final int DELETE_NODE = 2;
    private static final int PUT_INSTANCE = 3;
    private static final int DELETE_INSTANCE = 4;
    private static final int SET_STATE = 5;
    private static final int PUT_CHECK = 6;
    private static final int DELETE_CHECK = 7;
    private static final int REPORT_HEALTH = 8;
    private static final int LINK_LEASE = 9;
    private static final int CONFIRM_DRAIN = 10;
    private static final int RUN_CHECKS = 11;
    private static final int OVERRIDE_STATE = 12;
    private static final int LOSE_OWNER = 13;
    private static final int DELETE_OWN_INSTANCE = 14;

    private RegistryCodec() {}

    static Command.ModuleRequest command(RegistryRequest request) {
        var out = new ByteWriter(256).writeVarint(request.operations().size());
        request.operations().forEach(operation -> write(out, operation));
        boolean takesSpace = request.operations().stream().anyMatch(RegistryCodec::takesSpace);
        // The names that count for permissions depend on what is registered.
        return new Command.ModuleRequest(RegistryModule.NUMBER, List.of(), takesSpace, Bytes.wrap(out.toByteArray()));
    }

    private static boolean takesSpace(RegistryOperation operation) {
        return operation instanceof RegistryOperation.PutNode
                || operation instanceof RegistryOperation.PutInstance
                || operation instanceof RegistryOperation.PutCheck;
    }

    private static void write(ByteWriter out, RegistryOperation operation) {
        switch (operation) {
            case RegistryOperation.PutNode(var node, var ifRevision) -> {
                out.writeByte(PUT_NODE).writeLong(ifRevision).writeText(node.name());
                FieldCodec.writeNode(out, node);
            }
            case RegistryOperation.DeleteNode(var node, var ifRevision) ->
                out.writeByte(DELETE_NODE).writeLong(ifRevision).writeText(node);
            case RegistryOperation.PutInstance(var instance, var state, var lease, var ifRevision) -> {
                write(out.writeByte(PUT_INSTANCE).writeLong(ifRevision), instance.id());
                out.writeLong(lease).writeByte(state.ordinal()).writeText(instance.service());
                FieldCodec.writeInstance(out, instance);
            }
            case RegistryOperation.DeleteInstance(var instance, var ifRevision) ->
                write(out.writeByte(DELETE_INSTANCE).writeLong(ifRevision), instance);
            case RegistryOperation.DeleteOwnInstance(var instance, var lease) ->
                write(out.writeByte(DELETE_OWN_INSTANCE).writeLong(lease), instance);
            case RegistryOperation.SetState(var instance, var state) ->
                write(out.writeByte(SET_STATE).writeByte(state.ordinal()), instance);
            case RegistryOperation.OverrideState(var instance, var state) ->
                write(out.writeByte(OVERRIDE_STATE).writeByte(state.ordinal()), instance);
            case RegistryOperation.LoseOwner(var lease) ->
                out.writeByte(LOSE_OWNER).writeLong(lease);
            case RegistryOperation.PutCheck(var check, var ifRevision) -> {
                write(out.writeByte(PUT_CHECK).writeLong(ifRevision), check.id());
                out.writeText(check.title())
                        .writeText(check.instance())
                        .writeByte(check.health().ordinal())
                        .writeText(check.output())
                        .writeText(check.notes());
                FieldCodec.writeDefinition(out, check.definition());
            }
            case RegistryOperation.DeleteCheck(var check, var ifRevision) ->
                write(out.writeByte(DELETE_CHECK).writeLong(ifRevision), check);
            case RegistryOperation.ReportHealth(var check, var health, var output) ->
                write(out.writeByte(REPORT_HEALTH).writeByte(health.ordinal()).writeText(output), check);
            case RegistryOperation.LinkLease(var lease, var node, var checks) -> {
                out.writeByte(LINK_LEASE).writeLong(lease).writeText(node).writeVarint(checks.size());
                checks.forEach(out::writeText);
            }
            case RegistryOperation.ConfirmDrain(var instance, var member) ->
                write(out.writeByte(CONFIRM_DRAIN).writeLong(member), instance);
            case RegistryOperation.RunChecks(var member, var lease) ->
                out.writeByte(RUN_CHECKS).writeLong(member).writeLong(lease);
        }
    }

    private static void write(ByteWriter out, InstanceId id) {
        out.writeText(id.node()).writeText(id.name());
    }

    private static void write(ByteWriter out, CheckId id) {
        out.writeText(id.node()).writeText(id.name());
    }

    static RegistryRequest decode(Command.ModuleRequest moduleRequest) {
        var in = new ByteReader(moduleRequest.request().array());
        int count = in.readCount();
        var operations = new ArrayList<RegistryOperation>(count);
        for (int i = 0; i < count; i++) {
            operations.add(readOperation(in));
        }
        in.requireEnd();
        return new RegistryRequest(operations);
    }

    private static RegistryOperation readOperation(ByteReader in) {
        int number = in.readByte();
        return switch (number) {
            case PUT_NODE -> {
                long ifRevision = in.readLong();
                yield new RegistryOperation.PutNode(FieldCodec.readNode(in.readText(), in), ifRevision);
            }
            case DELETE_NODE -> {
                long ifRevision = in.readLong();
                yield new RegistryOperation.DeleteNode(in.readText(), ifRevision);
            }
            case PUT_INSTANCE -> {
                long ifRevision = in.readLong();
                var id = readInstanceId(in);
                long lease = in.readLong();
                var state = FieldCodec.readState(in);
                var instance = FieldCodec.readInstance(id, in.readText(), in);
                yield new RegistryOperation.PutInstance(instance, state, lease, ifRevision);
            }
            case DELETE_INSTANCE -> {
                long ifRevision = in.readLong();
                yield new RegistryOperation.DeleteInstance(readInstanceId(in), ifRevision);
            }
            case DELETE_OWN_INSTANCE -> {
                long lease = in.readLong();
                yield new RegistryOperation.DeleteOwnInstance(readInstanceId(in), lease);
            }
            case SET_STATE -> {
                var state = FieldCodec.readState(in);
                yield new RegistryOperation.SetState(readInstanceId(in), state);
            }
            case OVERRIDE_STATE -> {
                var state = FieldCodec.readState(in);
                yield new RegistryOperation.OverrideState(readInstanceId(in), state);
            }
            case LOSE_OWNER -> new RegistryOperation.LoseOwner(in.readLong());
            case PUT_CHECK -> {
                long ifRevision = in.readLong();
                yield new RegistryOperation.PutCheck(readCheck(in), ifRevision);
            }
            case DELETE_CHECK -> {
                long ifRevision = in.readLong();
                yield new RegistryOperation.DeleteCheck(readCheckId(in), ifRevision);
            }
            case REPORT_HEALTH -> {
                var health = FieldCodec.readHealth(in);
                String output = in.readText();
                yield new RegistryOperation.ReportHealth(readCheckId(in), health, output);
            }
            case LINK_LEASE -> readLink(in);
            case CONFIRM_DRAIN -> {
                long member = in.readLong();
                yield new RegistryOperation.ConfirmDrain(readInstanceId(in), member);
            }
            case RUN_CHECKS -> new RegistryOperation.RunChecks(in.readLong(), in.readLong());
            default -> throw new IllegalArgumentException("unknown operation of the registry: " + number);
        };
    }

    private static Check readCheck(ByteReader in) {
        return new Check(
                readCheckId(in),
                in.readText(),
                in.readText(),
                FieldCodec.readHealth(in),
                in.readText(),
                in.readText(),
                FieldCodec.readDefinition(in));
    }

    private static RegistryOperation.LinkLease readLink(ByteReader in) {
        long lease = in.readLong();
        String node = in.readText();
        int count = in.readCount();
        var checks = new ArrayList<String>(count);
        for (int i = 0; i < count; i++) {
            checks.add(in.readText());
        }
        return new RegistryOperation.LinkLease(lease, node, checks);
    }

    private static InstanceId readInstanceId(ByteReader in) {
        return new InstanceId(in.readText(), in.readText());
    }

    private static CheckId readCheckId(ByteReader in) {
        return new CheckId(in.readText(), in.readText());
    }
}
