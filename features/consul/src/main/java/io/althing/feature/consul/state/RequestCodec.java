package io.althing.feature.consul.state;

import io.althing.store.command.Command;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// Requests as bytes in the log. The format is on disk: numbers are never reused, a changed set of
/// fields gets a new number, and an unknown one is an error.
///
/// Keys of operations, nodes of sessions, and names of events and queries are the names of the
/// command, with their type in front.
final class RequestCodec {
    static final String KEY = "key/";
    static final String SESSION = "session/";
    static final String EVENT = "event/";
    static final String QUERY = "query/";

    private static final int EXECUTE = 1;
    private static final int CREATE_SESSION = 2;
    private static final int DESTROY_SESSION = 3;
    private static final int FIRE_EVENT = 4;
    private static final int PUT_QUERY = 5;
    private static final int DELETE_QUERY = 6;

    private static final KvOperation.Verb[] VERBS = KvOperation.Verb.values();

    private RequestCodec() {}

    static Command.ModuleRequest command(ConsulRequest request) {
        var out = new ByteWriter(128);
        List<Bytes> names = switch (request) {
            case ConsulRequest.Execute(var operations) -> {
                out.writeByte(EXECUTE);
                operations.forEach(each -> write(out, each));
                requireAtMost(ConsulRequest.OPERATIONS_MAX, operations.size(), "operations");
                yield operations.stream().map(each -> name(KEY, each.key())).toList();
            }
            case ConsulRequest.CreateSession(var session) -> {
                writeId(out.writeByte(CREATE_SESSION), session.id()).writeLong(session.lease());
                RecordCodec.write(out, session);
                requireAtMost(ConsulRequest.SESSION_BYTES_MAX, out.size(), "bytes of a session");
                yield List.of(name(SESSION, session.node()));
            }
            case ConsulRequest.DestroySession(var id, var node) -> {
                writeId(out.writeByte(DESTROY_SESSION), id);
                yield List.of(name(SESSION, node));
            }
            case ConsulRequest.FireEvent event -> {
                out.writeByte(FIRE_EVENT)
                        .writeLong(event.random())
                        .writeBytes(event.payload())
                        .writeText(event.nodeFilter())
                        .writeText(event.serviceFilter())
                        .writeText(event.tagFilter());
                requireAtMost(
                        ConsulRequest.EVENT_BYTES_MAX, out.size() + event.name().length(), "bytes of an event");
                yield List.of(name(EVENT, event.name()));
            }
            case ConsulRequest.PutQuery(var query, var replaces) -> {
                writeId(out.writeByte(PUT_QUERY), query.id());
                RecordCodec.write(out, query);
                requireAtMost(ConsulRequest.QUERY_BYTES_MAX, out.size(), "bytes of a query");
                var name = name(QUERY, query.name());
                yield replaces == null ? List.of(name) : List.of(name, name(QUERY, replaces));
            }
            case ConsulRequest.DeleteQuery(var id, var name) -> {
                writeId(out.writeByte(DELETE_QUERY), id);
                yield List.of(name(QUERY, name));
            }
        };
        return new Command.ModuleRequest(
                ConsulModule.NUMBER, names, takesSpace(request), Bytes.wrap(out.toByteArray()));
    }

    private static void requireAtMost(int max, int count, String what) {
        if (count > max) {
            throw new IllegalArgumentException(count + " " + what + ": at most " + max + " are allowed");
        }
    }

    private static Bytes name(String type, String name) {
        return Bytes.utf8(type + name);
    }

    /// Clients can delete, and end and create sessions, while there is no space.
    private static boolean takesSpace(ConsulRequest request) {
        return switch (request) {
            case ConsulRequest.Execute(var operations) ->
                operations.stream()
                        .map(KvOperation::verb)
                        .anyMatch(verb -> verb.isWrite() && !verb.isDelete() && verb != KvOperation.Verb.UNLOCK);
            case ConsulRequest.FireEvent _, ConsulRequest.PutQuery _ -> true;
            case ConsulRequest.CreateSession _, ConsulRequest.DestroySession _, ConsulRequest.DeleteQuery _ -> false;
        };
    }

    private static ByteWriter writeId(ByteWriter out, UUID id) {
        return out.writeLong(id.getMostSignificantBits()).writeLong(id.getLeastSignificantBits());
    }

    private static void write(ByteWriter out, KvOperation operation) {
        requireAtMost(ConsulRequest.VALUE_BYTES_MAX, operation.value().length(), "bytes of a value");
        requireAtMost(ConsulRequest.KEY_BYTES_MAX, operation.key().length(), "characters of a key");
        out.writeByte(operation.verb().ordinal()).writeVarint(operation.flags()).writeVarint(operation.index());
        RecordCodec.writeId(out, operation.session());
        out.writeBytes(operation.value());
    }

    /// @throws IllegalArgumentException if this version does not know the request
    static ConsulRequest decode(Command.ModuleRequest moduleRequest) {
        var in = new ByteReader(moduleRequest.request().array());
        var names = moduleRequest.names();
        int kind = in.readByte();
        ConsulRequest request = switch (kind) {
            case EXECUTE -> {
                var operations = new ArrayList<KvOperation>(names.size());
                for (Bytes name : names) {
                    operations.add(readOperation(in, text(name, KEY)));
                }
                yield new ConsulRequest.Execute(operations);
            }
            case CREATE_SESSION -> {
                var id = readId(in);
                yield new ConsulRequest.CreateSession(RecordCodec.readSession(in, id, in.readLong()));
            }
            case DESTROY_SESSION -> new ConsulRequest.DestroySession(readId(in), text(names.getFirst(), SESSION));
            case FIRE_EVENT -> {
                long random = in.readLong();
                var payload = in.readBytes();
                String name = text(names.getFirst(), EVENT);
                yield new ConsulRequest.FireEvent(random, name, payload, in.readText(), in.readText(), in.readText());
            }
            case PUT_QUERY ->
                new ConsulRequest.PutQuery(
                        RecordCodec.readQuery(in, readId(in)), names.size() > 1 ? text(names.get(1), QUERY) : null);
            case DELETE_QUERY -> new ConsulRequest.DeleteQuery(readId(in), text(names.getFirst(), QUERY));
            default -> throw new IllegalArgumentException("unknown kind of request: " + kind);
        };
        in.requireEnd();
        return request;
    }

    private static UUID readId(ByteReader in) {
        return new UUID(in.readLong(), in.readLong());
    }

    private static String text(Bytes name, String type) {
        return name.toString().substring(type.length());
    }

    private static KvOperation readOperation(ByteReader in, String key) {
        var verb = Flags.readEnum(VERBS, in);
        long flags = in.readVarint();
        long index = in.readVarint();
        var session = RecordCodec.readId(in);
        return new KvOperation(verb, key, in.readBytes(), flags, index, session);
    }
}
