package io.althing.store.command;

import io.althing.store.auth.LoginProof;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import io.althing.store.data.KeyRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Encodes commands as bytes for the log, and decodes them. The format is stored on disk, so kinds
/// are never renumbered, and an unknown kind is an error.
///
/// An encoded command is one byte for its kind, followed by its fields. To change the fields of a
/// command, add a new kind.
public final class CommandCodec {
    /// The maximum nesting depth of transactions. It is higher than any protocol accepts, and only
    /// bounds the recursion when the bytes are damaged.
    static final int MAX_DEPTH = 256;

    private static final int PUT = 1;
    private static final int DELETE_RANGE = 2;
    private static final int TRANSACTION = 3;
    private static final int COMPACT = 4;
    private static final int GRANT_LEASE = 5;
    private static final int REVOKE_LEASE = 6;
    private static final int EXPIRE_LEASES = 7;
    private static final int RANGE = 9;
    private static final int AUTHENTICATED = 10;
    private static final int RAISE_ALARM = 11;
    private static final int CLEAR_ALARM = 12;
    private static final int CHECK_STATE = 13;
    private static final int RAISE_FEATURE_LEVEL = 14;
    private static final int AUDITED = 16;
    private static final int RECORD_AUDIT = 17;
    private static final int MOVE_LEADER = 18;
    private static final int ACCEPT_CLOCK_JUMP = 60;
    private static final int MODULE_REQUEST = 50;
    private static final int BATCH = 52;
    private static final int OTHER_USER = 53;
    private static final int LOGIN_PROOF = 54;
    private static final int AUDITED_WITH_RETENTION = 55;
    private static final int PROTOCOL = 127;

    private CommandCodec() {}

    public static byte[] encode(Command command) {
        return encode(command, Bytes.EMPTY);
    }

    /// Encodes a command after the result of [#protocolMark], which needs feature level 2.
    public static byte[] encode(Command command, Bytes protocolMark) {
        var out =
                new ByteWriter(protocolMark.length() + expectedBytes(command.unwrap())).writeRaw(protocolMark.array());
        write(out, command);
        return out.toByteArray();
    }

    /// Returns the bytes that precede the commands of a protocol. They are no part of the decoded
    /// command, because they never affect its result.
    public static Bytes protocolMark(String protocol) {
        byte[] name = Bytes.utf8(protocol).array();
        int length = Math.min(name.length, Byte.MAX_VALUE);
        return Bytes.wrap(new ByteWriter(2 + length)
                .writeByte(PROTOCOL)
                .writeByte(length)
                .writeRaw(name, length)
                .toByteArray());
    }

    /// Returns the protocol of the valid command that begins at `offset`; empty if it has none.
    public static String protocolOf(ByteBuffer command, int offset) {
        if (command.get(offset) != PROTOCOL) {
            return "";
        }
        byte[] name = new byte[Byte.toUnsignedInt(command.get(offset + 1))];
        command.get(offset + 2, name);
        return new String(name, StandardCharsets.UTF_8);
    }

    private static void write(ByteWriter out, Command command) {
        switch (command) {
            case Command.Put put -> writePut(out, put);
            case Command.DeleteRange delete -> writeDelete(out, delete);
            case Command.Transaction transaction -> writeTransaction(out, transaction);
            case Command.Compact compact ->
                out.writeByte(COMPACT).writeVarint(compact.revision()).writeVarint(compact.keyspace() + 1L);
            case Command.GrantLease grant -> writeGrant(out, grant);
            case Command.RevokeLease revoke -> out.writeByte(REVOKE_LEASE).writeVarint(revoke.id());
            case Command.ExpireLeases expire -> {
                out.writeByte(EXPIRE_LEASES).writeVarint(expire.leaderTerm()).writeVarint(expire.asOfIndex());
                out.writeList(expire.ids(), ByteWriter::writeVarint);
            }
            case Command.CheckState() -> out.writeByte(CHECK_STATE);
            case Command.RaiseFeatureLevel(var level) ->
                out.writeByte(RAISE_FEATURE_LEVEL).writeByte(level);
            case Command.RaiseAlarm(var memberAlarm) -> CommandFields.write(out.writeByte(RAISE_ALARM), memberAlarm);
            case Command.ClearAlarm(var memberAlarm) -> CommandFields.write(out.writeByte(CLEAR_ALARM), memberAlarm);
            case Command.ModuleRequest moduleRequest -> writeModuleRequest(out, moduleRequest);
            case Command.Batch(var commands) -> {
                out.writeByte(BATCH).writeList(commands, CommandCodec::write);
            }
            case Command.MoveLeader(var target) -> out.writeByte(MOVE_LEADER).writeVarint(target);
            case Command.AcceptClockJump(var millis) ->
                out.writeByte(ACCEPT_CLOCK_JUMP).writeVarint(millis);
            case Command.RecordAudit(var auditAction) -> AuditRecord.write(out.writeByte(RECORD_AUDIT), auditAction);
            case Command.Authenticated(var user, var otherUsers, var proofs, var plain) -> {
                proofs.forEach(proof -> out.writeByte(LOGIN_PROOF)
                        .writeLong(proof.userId())
                        .writeLong(proof.generation())
                        .writeLong(proof.token()));
                otherUsers.forEach(other -> out.writeByte(OTHER_USER).writeText(other));
                write(out.writeByte(AUTHENTICATED).writeText(user), plain);
            }
            case Command.Audited(var requestOrigin, var auditAction, var asked, var retentionMillis) -> {
                if (retentionMillis == AuditRecord.RETENTION_MILLIS_DEFAULT) {
                    out.writeByte(AUDITED);
                } else {
                    out.writeByte(AUDITED_WITH_RETENTION).writeLong(retentionMillis);
                }
                AuditRecord.write(out, requestOrigin);
                AuditRecord.write(out, auditAction);
                write(out, asked);
            }
            case AuthChange auth -> AuthChangeCodec.write(out, auth);
            case SiteChange change -> SiteChangeCodec.write(out, change);
            case MembershipChange member -> MembershipChangeCodec.write(out, member);
        }
    }

    /// Decodes one command from all remaining bytes of the buffer.
    ///
    /// @throws IllegalArgumentException if the bytes are not exactly one command that this version
    ///     knows
    public static Command decode(ByteBuffer in) {
        ByteReader reader;
        if (in.hasArray()) {
            int from = in.arrayOffset() + in.position();
            reader = new ByteReader(in.array(), from, from + in.remaining());
        } else {
            byte[] copy = new byte[in.remaining()];
            in.duplicate().get(copy);
            reader = new ByteReader(copy);
        }
        in.position(in.limit());
        Command command = readCommand(reader);
        reader.requireEnd();
        return command;
    }

    private static int expectedBytes(Command command) {
        return switch (command) {
            case Command.Put put -> 32 + put.key().length() + put.value().length();
            case Command.ModuleRequest request -> 128 + request.request().length();
            default -> 128;
        };
    }

    private static Command readCommand(ByteReader in) {
        int kind = in.readByte();
        if (kind == PROTOCOL) {
            in.skip(in.readByte());
            kind = in.readByte();
        }
        if (kind == AUDITED || kind == AUDITED_WITH_RETENTION) {
            long retentionMillis = kind == AUDITED ? AuditRecord.RETENTION_MILLIS_DEFAULT : in.readLong();
            return new Command.Audited(
                    AuditRecord.readOrigin(in),
                    AuditRecord.readAction(in),
                    readWithUser(in.readByte(), in),
                    retentionMillis);
        }
        return readWithUser(kind, in);
    }

    private static Command readWithUser(int firstKind, ByteReader in) {
        if (firstKind != AUTHENTICATED && firstKind != OTHER_USER && firstKind != LOGIN_PROOF) {
            return readPlain(firstKind, in);
        }
        var otherUsers = new ArrayList<String>();
        var proofs = new ArrayList<LoginProof>();
        int kind = firstKind;
        for (; kind == LOGIN_PROOF; kind = in.readByte()) {
            proofs.add(new LoginProof(in.readLong(), in.readLong(), in.readLong()));
        }
        for (; kind == OTHER_USER; kind = in.readByte()) {
            otherUsers.add(in.readText());
        }
        if (kind != AUTHENTICATED) {
            throw new IllegalArgumentException("a command with other users has no user");
        }
        return new Command.Authenticated(in.readText(), otherUsers, proofs, readPlain(in.readByte(), in));
    }

    private static Command readPlain(int kind, ByteReader in) {
        return switch (kind) {
            case PUT -> readPut(in);
            case DELETE_RANGE -> readDelete(in);
            case TRANSACTION -> readTransaction(in, 1);
            case COMPACT -> new Command.Compact(in.readVarint(), in.readInt() - 1);
            case GRANT_LEASE -> readGrant(in);
            case REVOKE_LEASE -> new Command.RevokeLease(in.readVarint());
            case EXPIRE_LEASES -> readExpire(in);
            case CHECK_STATE -> new Command.CheckState();
            case RAISE_FEATURE_LEVEL -> new Command.RaiseFeatureLevel(in.readByte());
            case MODULE_REQUEST -> readModuleRequest(in.readByte(), in);
            case BATCH -> readBatch(in);
            case MOVE_LEADER -> new Command.MoveLeader(in.readVarint());
            case ACCEPT_CLOCK_JUMP -> new Command.AcceptClockJump(in.readVarint());
            case RECORD_AUDIT -> new Command.RecordAudit(AuditRecord.readAction(in));
            case RAISE_ALARM -> new Command.RaiseAlarm(CommandFields.readAlarm(in));
            case CLEAR_ALARM -> new Command.ClearAlarm(CommandFields.readAlarm(in));
            default ->
                MembershipChangeCodec.isKind(kind)
                        ? MembershipChangeCodec.read(kind, in)
                        : SiteChangeCodec.isKind(kind)
                                ? SiteChangeCodec.read(kind, in)
                                : AuthChangeCodec.read(kind, in);
        };
    }

    private static void writePut(ByteWriter out, Command.Put put) {
        out.writeByte(PUT).writeByte(Flags.of(put.returnPrevious(), put.keepValue(), put.keepLease()));
        out.writeBytes(put.key()).writeBytes(put.value()).writeVarint(put.lease());
    }

    private static Command.Put readPut(ByteReader in) {
        int flags = Flags.read(in, 3);
        Bytes key = in.readBytes();
        Bytes value = in.readBytes();
        return new Command.Put(
                key, value, in.readVarint(), Flags.has(flags, 0), Flags.has(flags, 1), Flags.has(flags, 2));
    }

    private static void writeDelete(ByteWriter out, Command.DeleteRange delete) {
        out.writeByte(DELETE_RANGE).writeByte(Flags.of(delete.returnPrevious()));
        CommandFields.write(out, delete.range());
    }

    private static Command.DeleteRange readDelete(ByteReader in) {
        int flags = Flags.read(in, 1);
        return new Command.DeleteRange(CommandFields.readRange(in), Flags.has(flags, 0));
    }

    private static Command.ExpireLeases readExpire(ByteReader in) {
        long leaderTerm = in.readVarint();
        long asOfIndex = in.readVarint();
        var ids = in.readList(ByteReader::readVarint);
        return new Command.ExpireLeases(leaderTerm, asOfIndex, ids);
    }

    private static void writeModuleRequest(ByteWriter out, Command.ModuleRequest moduleRequest) {
        out.writeByte(MODULE_REQUEST).writeByte(moduleRequest.module());
        out.writeByte(Flags.of(moduleRequest.takesSpace()))
                .writeByte(moduleRequest.growthLimit().ordinal())
                .writeList(moduleRequest.names(), ByteWriter::writeBytes);
        out.writeBytes(moduleRequest.request());
    }

    private static Command.ModuleRequest readModuleRequest(int module, ByteReader in) {
        int flags = Flags.read(in, 1);
        GrowthLimit growthLimit = Flags.readEnum(GrowthLimit.values(), in);
        var names = in.readList(ByteReader::readBytes);
        return new Command.ModuleRequest(module, names, Flags.has(flags, 0), in.readBytes(), growthLimit);
    }

    /// Decodes a batch. A nested batch is rejected before it is decoded, so the recursion is
    /// bounded.
    private static Command.Batch readBatch(ByteReader in) {
        int count = in.readCount();
        var commands = new ArrayList<Command>(count);
        for (int i = 0; i < count; i++) {
            int kind = in.readByte();
            if (kind == BATCH) {
                throw new IllegalArgumentException("a batch within a batch");
            }
            commands.add(readPlain(kind, in));
        }
        return new Command.Batch(commands);
    }

    private static void writeGrant(ByteWriter out, Command.GrantLease grant) {
        if (grant.ttl().isNegative()) {
            // Reject it here, because no member could decode the log entry.
            throw new IllegalArgumentException("a lease cannot have a negative TTL");
        }
        out.writeByte(GRANT_LEASE)
                .writeVarint(grant.id())
                .writeVarint(grant.ttl().toMillis());
    }

    private static Command.GrantLease readGrant(ByteReader in) {
        long id = in.readVarint();
        long millis = in.readVarint();
        if (millis < 0) {
            throw new IllegalArgumentException("a lease of " + millis + " milliseconds");
        }
        return new Command.GrantLease(id, Duration.ofMillis(millis));
    }

    private static void writeTransaction(ByteWriter out, Command.Transaction transaction) {
        out.writeByte(TRANSACTION).writeList(transaction.keyConditions(), CommandCodec::writeCompare);
        writeOperations(out, transaction.success());
        writeOperations(out, transaction.failure());
    }

    private static Command.Transaction readTransaction(ByteReader in, int depth) {
        if (depth > MAX_DEPTH) {
            throw new IllegalArgumentException("transactions nested deeper than " + MAX_DEPTH);
        }
        var keyConditions = in.readList(CommandCodec::readCompare);
        var success = readOperations(in, depth);
        return new Command.Transaction(keyConditions, success, readOperations(in, depth));
    }

    private static void writeOperations(ByteWriter out, List<KeyOperation> keyOperations) {
        out.writeVarint(keyOperations.size());
        for (KeyOperation keyOperation : keyOperations) {
            switch (keyOperation) {
                case Command.Put put -> writePut(out, put);
                case Command.DeleteRange delete -> writeDelete(out, delete);
                case Command.Transaction transaction -> writeTransaction(out, transaction);
                case RangeQuery query -> writeQuery(out, query);
            }
        }
    }

    private static List<KeyOperation> readOperations(ByteReader in, int depth) {
        int count = in.readCount();
        var keyOperations = new ArrayList<KeyOperation>(count);
        for (int i = 0; i < count; i++) {
            int kind = in.readByte();
            keyOperations.add(
                    switch (kind) {
                        case PUT -> readPut(in);
                        case DELETE_RANGE -> readDelete(in);
                        case TRANSACTION -> readTransaction(in, depth + 1);
                        case RANGE -> readQuery(in);
                        default -> throw new IllegalArgumentException("unknown kind of operation: " + kind);
                    });
        }
        return keyOperations;
    }

    private static void writeQuery(ByteWriter out, RangeQuery query) {
        out.writeByte(RANGE).writeByte(Flags.of(query.keysOnly(), query.countOnly(), query.isFiltered()));
        CommandFields.write(out, query.range());
        out.writeVarint(query.limit()).writeVarint(query.revision());
        out.writeByte(query.order().ordinal()).writeByte(query.target().ordinal());
        if (query.isFiltered()) {
            out.writeVarint(query.minModRevision()).writeVarint(query.maxModRevision());
            out.writeVarint(query.minCreateRevision()).writeVarint(query.maxCreateRevision());
        }
    }

    private static RangeQuery readQuery(ByteReader in) {
        int flags = Flags.read(in, 3);
        KeyRange range = CommandFields.readRange(in);
        long limit = in.readVarint();
        long revision = in.readVarint();
        var order = Flags.readEnum(RangeQuery.Order.values(), in);
        var target = Flags.readEnum(RangeQuery.Target.values(), in);
        boolean isFiltered = Flags.has(flags, 2);
        long minMod = isFiltered ? in.readVarint() : 0;
        long maxMod = isFiltered ? in.readVarint() : 0;
        long minCreate = isFiltered ? in.readVarint() : 0;
        long maxCreate = isFiltered ? in.readVarint() : 0;
        boolean keysOnly = Flags.has(flags, 0);
        boolean countOnly = Flags.has(flags, 1);
        return new RangeQuery(
                range, limit, revision, order, target, keysOnly, countOnly, minMod, maxMod, minCreate, maxCreate);
    }

    private static void writeCompare(ByteWriter out, KeyCondition keyCondition) {
        CommandFields.write(out, keyCondition.range());
        out.writeByte(keyCondition.target().ordinal())
                .writeByte(keyCondition.relation().ordinal());
        out.writeVarint(keyCondition.number()).writeBytes(keyCondition.value());
    }

    private static KeyCondition readCompare(ByteReader in) {
        KeyRange range = CommandFields.readRange(in);
        var target = Flags.readEnum(KeyCondition.Target.values(), in);
        var relation = Flags.readEnum(KeyCondition.Relation.values(), in);
        return new KeyCondition(range, target, relation, in.readVarint(), in.readBytes());
    }
}
