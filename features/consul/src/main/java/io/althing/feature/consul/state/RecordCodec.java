package io.althing.feature.consul.state;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import io.althing.store.data.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What the keyspace stores, as bytes. The formats are on disk.
final class RecordCodec {
    private RecordCodec() {}

    static Bytes encode(KvEntry entry) {
        var out = new ByteWriter(32 + entry.value().length())
                .writeVarint(entry.flags())
                .writeVarint(entry.lockIndex());
        writeId(out, entry.session());
        return Bytes.wrap(out.writeRaw(entry.value().array()).toByteArray());
    }

    static KvEntry entry(KeyValue pair) {
        byte[] value = pair.value().array();
        var in = new ByteReader(value);
        long flags = in.readVarint();
        long lockIndex = in.readVarint();
        var session = readId(in);
        byte[] rest = new byte[in.remaining()];
        System.arraycopy(value, in.position(), rest, 0, rest.length);
        return new KvEntry(
                ConsulKeys.text(pair.key()),
                Bytes.wrap(rest),
                flags,
                lockIndex,
                session,
                pair.createRevision(),
                pair.modRevision());
    }

    /// Writes all but the id and the lease, which are in the key and its attachment.
    static ByteWriter write(ByteWriter out, ConsulSession session) {
        out.writeText(session.name()).writeText(session.node());
        write(out, session.checks());
        write(out, session.serviceChecks());
        return out.writeVarint(session.lockDelay().toMillis())
                .writeByte(Flags.of(session.deletesKeys()))
                .writeVarint(session.ttl().toMillis());
    }

    static ConsulSession readSession(ByteReader in, UUID id, long lease) {
        return new ConsulSession(
                id,
                lease,
                in.readText(),
                in.readText(),
                readTexts(in),
                readTexts(in),
                Duration.ofMillis(in.readVarint()),
                Flags.has(Flags.read(in, 1), 0),
                Duration.ofMillis(in.readVarint()));
    }

    static Versioned<ConsulSession> session(KeyValue pair) {
        var session = readSession(new ByteReader(pair.value().array()), ConsulKeys.id(pair.key()), pair.lease());
        return new Versioned<>(session, pair.createRevision(), pair.modRevision());
    }

    static Bytes encode(UserEvent event) {
        var out = new ByteWriter(64 + event.payload().length());
        writeId(out, event.id());
        return Bytes.wrap(out.writeText(event.name())
                .writeBytes(event.payload())
                .writeText(event.nodeFilter())
                .writeText(event.serviceFilter())
                .writeText(event.tagFilter())
                .toByteArray());
    }

    static UserEvent event(KeyValue pair) {
        var in = new ByteReader(pair.value().array());
        in.skip(1);
        return new UserEvent(
                new UUID(in.readLong(), in.readLong()),
                in.readText(),
                in.readBytes(),
                in.readText(),
                in.readText(),
                in.readText());
    }

    /// Writes all but the id, which is in the key.
    static ByteWriter write(ByteWriter out, PreparedQuery query) {
        out.writeText(query.name());
        writeId(out, query.session());
        out.writeText(query.token()).writeText(query.dnsTtl());
        var template = query.template();
        out.writeByte(Flags.of(template.matchesPrefix(), template.removesEmptyTags()))
                .writeText(template.regexp());
        var target = query.target();
        out.writeByte(Flags.of(target.onlyPassing()))
                .writeText(target.service())
                .writeVarint(target.nearestDatacenters())
                .writeText(target.near());
        write(out, target.datacenters());
        write(out, target.ignoredChecks());
        write(out, target.tags());
        write(out, target.nodeMeta());
        write(out, target.serviceMeta());
        return out;
    }

    static PreparedQuery readQuery(ByteReader in, UUID id) {
        String name = in.readText();
        var session = readId(in);
        String token = in.readText();
        String dnsTtl = in.readText();
        int templateFlags = Flags.read(in, 2);
        var template =
                new PreparedQuery.Template(Flags.has(templateFlags, 0), in.readText(), Flags.has(templateFlags, 1));
        return new PreparedQuery(id, name, session, token, template, readTarget(in), dnsTtl);
    }

    private static PreparedQuery.Target readTarget(ByteReader in) {
        boolean onlyPassing = Flags.has(Flags.read(in, 1), 0);
        String service = in.readText();
        int nearestDatacenters = (int) in.readVarint();
        String near = in.readText();
        return new PreparedQuery.Target(
                service,
                nearestDatacenters,
                readTexts(in),
                onlyPassing,
                readTexts(in),
                near,
                readTexts(in),
                readMap(in),
                readMap(in));
    }

    static Versioned<PreparedQuery> query(KeyValue pair) {
        var query = readQuery(new ByteReader(pair.value().array()), ConsulKeys.id(pair.key()));
        return new Versioned<>(query, pair.createRevision(), pair.modRevision());
    }

    static void writeId(ByteWriter out, @Nullable UUID id) {
        out.writeByte(Flags.of(id != null));
        if (id != null) {
            out.writeLong(id.getMostSignificantBits()).writeLong(id.getLeastSignificantBits());
        }
    }

    static @Nullable UUID readId(ByteReader in) {
        return Flags.has(Flags.read(in, 1), 0) ? new UUID(in.readLong(), in.readLong()) : null;
    }

    private static void write(ByteWriter out, List<String> texts) {
        out.writeVarint(texts.size());
        texts.forEach(out::writeText);
    }

    private static List<String> readTexts(ByteReader in) {
        int count = in.readCount();
        var texts = new ArrayList<String>(count);
        for (int i = 0; i < count; i++) {
            texts.add(in.readText());
        }
        return texts;
    }

    private static void write(ByteWriter out, SortedMap<String, String> map) {
        out.writeVarint(map.size());
        map.forEach((key, value) -> out.writeText(key).writeText(value));
    }

    private static SortedMap<String, String> readMap(ByteReader in) {
        int count = in.readCount();
        var map = new TreeMap<String, String>();
        for (int i = 0; i < count; i++) {
            map.put(in.readText(), in.readText());
        }
        return map;
    }
}
