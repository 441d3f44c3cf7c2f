package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.nio.charset.StandardCharsets;

/// The keys of the module's keyspace. The first byte is the kind. A zero byte ends each name but the
/// last one, as names have no control characters.
///
/// All keys of a transaction begin with [#TRANSACTION] and its id. The others lead to it, and have no
/// value: see [TransactionEntry#indexKeys] and [BranchEntry#indexKeys].
final class TransactionKeys {
    /// `ID`: the transaction. `ID PART …`: what belongs to it.
    static final char TRANSACTION = 't';

    /// `STATE ID`
    static final char STATE = 's';

    /// The time in milliseconds, then `ID`: when the transaction ended.
    static final char ENDED = 'o';

    /// `PARTICIPANT`, the time in milliseconds, then `ID BRANCH`: a call. The question to the sender of
    /// a message has no branch.
    static final char CALL = 'c';

    /// The time in milliseconds, then `ID`: the transaction is rolled back then, or continued.
    static final char TIMER = 'd';

    /// `ID BRANCH` as for [#CALL]: its calls keep failing.
    static final char STUCK = 'x';

    /// `NAME`: which transaction has this row lock, or had it last.
    static final char LOCK = 'l';

    /// Parts of a transaction, in the order of their deletion: what a part refers to is deleted after
    /// it. Name of the branch: its number.
    static final char NAME = 'a';

    /// Number of the branch: as the application added it.
    static final char SPEC = 'b';

    /// Number of the branch: what has happened to it.
    static final char BRANCH = 'c';

    /// Number of the branch: the result of its forward call, if it has one.
    static final char RESULT = 'd';

    /// Number of the branch, then the action: a participant has entered the barrier for it.
    static final char BARRIER = 'e';

    private static final int NUMBER_BYTES = 2;

    private TransactionKeys() {}

    private static ByteWriter begin(char kind) {
        return new ByteWriter(64).writeByte(kind);
    }

    private static ByteWriter name(ByteWriter out, String name) {
        return raw(out, name).writeByte(0);
    }

    private static ByteWriter raw(ByteWriter out, String text) {
        return out.writeRaw(text.getBytes(StandardCharsets.UTF_8));
    }

    private static ByteWriter number(ByteWriter out, int number) {
        return out.writeByte(number >> Byte.SIZE).writeByte(number);
    }

    private static Bytes key(ByteWriter out) {
        return Bytes.wrap(out.toByteArray());
    }

    static Bytes transaction(String id) {
        return key(name(begin(TRANSACTION), id));
    }

    static Bytes part(String id, char part, int number) {
        return key(number(name(begin(TRANSACTION), id).writeByte(part), number));
    }

    static KeyRange partsOf(String id) {
        return new KeyRange(
                key(name(begin(TRANSACTION), id).writeByte(NAME)),
                allOf(TRANSACTION, id).to());
    }

    /// All parts of a kind, by number.
    static KeyRange parts(String id, char part) {
        return KeyRange.prefix(key(name(begin(TRANSACTION), id).writeByte(part)));
    }

    static Bytes branchName(String id, String branch) {
        return key(raw(name(begin(TRANSACTION), id).writeByte(NAME), branch));
    }

    static Bytes barrier(String id, int number, String action) {
        return key(raw(number(name(begin(TRANSACTION), id).writeByte(BARRIER), number), action));
    }

    static KeyRange barriers(String id, int number) {
        return KeyRange.prefix(part(id, BARRIER, number));
    }

    static Bytes state(TransactionState state, String id) {
        return key(raw(begin(STATE).writeByte(state.ordinal()), id));
    }

    static KeyRange allOf(TransactionState state) {
        return KeyRange.prefix(key(begin(STATE).writeByte(state.ordinal())));
    }

    static Bytes lock(String name) {
        return key(raw(begin(LOCK), name));
    }

    static Bytes stuck(String id, String branch) {
        return key(raw(name(begin(STUCK), id), branch));
    }

    static Bytes call(String participant, long millis, String id, String branch) {
        return key(raw(name(name(begin(CALL), participant).writeLong(millis), id), branch));
    }

    /// The calls of a participant that are due up to this time.
    static KeyRange callsUntil(String participant, long millis) {
        var prefix = key(name(begin(CALL), participant));
        return new KeyRange(prefix, key(name(begin(CALL), participant).writeLong(millis + 1)));
    }

    /// The calls of a participant that are due later.
    static KeyRange callsAfter(String participant, long millis) {
        return new KeyRange(
                key(name(begin(CALL), participant).writeLong(millis + 1)),
                allOf(CALL, participant).to());
    }

    /// @param kind [#TIMER] or [#ENDED]
    static Bytes timed(char kind, long millis, String id) {
        return key(raw(begin(kind).writeLong(millis), id));
    }

    static KeyRange timedUntil(char kind, long millis) {
        // Times sort as unsigned numbers, so one before 1970 would be later than all others.
        return new KeyRange(key(begin(kind)), key(begin(kind).writeLong(Math.max(0, millis + 1))));
    }

    static KeyRange timedAfter(char kind, long millis) {
        return new KeyRange(key(begin(kind).writeLong(millis + 1)), all(kind).to());
    }

    /// All keys of a kind that begin with this name: for [#TRANSACTION], a transaction and its parts.
    static KeyRange allOf(char kind, String name) {
        return KeyRange.prefix(key(name(begin(kind), name)));
    }

    /// All keys of a kind.
    static KeyRange all(char kind) {
        return KeyRange.prefix(key(begin(kind)));
    }

    static char kind(Bytes key) {
        return (char) key.array()[0];
    }

    /// Returns the kind of the part that a key of [#TRANSACTION] names; 0 for the transaction itself.
    static char part(Bytes key) {
        int end = end(key, 1);
        return end + 1 == key.length() ? 0 : (char) key.array()[end + 1];
    }

    /// Returns the name that begins there and ends with a zero byte or with the key.
    static String text(Bytes key, int from) {
        return new String(key.array(), from, end(key, from) - from, StandardCharsets.UTF_8);
    }

    private static int end(Bytes key, int from) {
        int end = from;
        while (end < key.length() && key.array()[end] != 0) {
            end++;
        }
        return end;
    }

    /// Returns the id in a key of [#TIMER] or [#ENDED].
    static String idOfTimed(Bytes key) {
        return text(key, 1 + Long.BYTES);
    }

    static String participant(Bytes call) {
        return text(call, 1);
    }

    static String idOfCall(Bytes call) {
        return text(call, end(call, 1) + 1 + Long.BYTES);
    }

    static String branchOfCall(Bytes call) {
        return text(call, end(call, end(call, 1) + 1 + Long.BYTES) + 1);
    }

    static Bytes numberValue(int number) {
        return key(number(new ByteWriter(NUMBER_BYTES), number));
    }

    /// Returns the number that a key or value ends with.
    static int number(Bytes key) {
        byte[] array = key.array();
        return (array[array.length - NUMBER_BYTES] & 0xFF) << Byte.SIZE | array[array.length - 1] & 0xFF;
    }

    static long callMillis(Bytes call) {
        return millis(call, end(call, 1) + 1);
    }

    static long timedMillis(Bytes key) {
        return millis(key, 1);
    }

    private static long millis(Bytes key, int from) {
        long millis = 0;
        for (int i = from; i < from + Long.BYTES; i++) {
            millis = millis << Byte.SIZE | key.array()[i] & 0xFF;
        }
        return millis;
    }
}
