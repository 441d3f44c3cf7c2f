package io.althing.store.encoding;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.DeletedNames;
import io.althing.store.auth.User;
import io.althing.store.auth.UserIdentity;
import io.althing.store.auth.UserLimits;
import io.althing.store.auth.UserLogins;
import io.althing.store.auth.UserRole;
import io.althing.store.command.CommandFields;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// Stores users and roles in the engine's meta column. There is one row for each user, one for each
/// role, one for each deleted name, and one that says whether authentication is enabled.
public final class AuthRows {
    private static final byte STATE = 'P';
    private static final byte ROLE = 'Q';
    private static final byte USER = 'R';
    private static final byte DELETED_NAME = 'V';

    private AuthRows() {}

    public static void differences(AuthState before, AuthState after, RowWriter difference) {
        difference.write(new byte[] {STATE}, state(after));
        differences(USER, before.users(), after.users(), AuthRows::encode, difference);
        differences(ROLE, before.roles(), after.roles(), AuthRows::encode, difference);
        if (!before.deletedNames().equals(after.deletedNames())) {
            Function<Long, byte[]> encode =
                    millis -> new ByteWriter(Long.BYTES).writeLong(millis).toByteArray();
            differences(
                    DELETED_NAME,
                    before.deletedNames().millis(),
                    after.deletedNames().millis(),
                    encode,
                    difference);
        }
    }

    /// Compares two sorted maps in one pass.
    private static <T> void differences(
            byte kind,
            SortedMap<String, T> before,
            SortedMap<String, T> after,
            Function<T, byte[]> encode,
            RowWriter difference) {
        var deleted = new ArrayList<String>();
        var olds = new ArrayDeque<>(before.entrySet());
        after.forEach((name, value) -> {
            T old = null;
            while (old == null && !olds.isEmpty() && olds.element().getKey().compareTo(name) <= 0) {
                Map.Entry<String, T> next = olds.remove();
                if (next.getKey().equals(name)) {
                    old = next.getValue();
                } else {
                    deleted.add(next.getKey());
                }
            }
            if (!Objects.equals(old, value)) {
                difference.write(key(kind, name), encode.apply(value));
            }
        });
        olds.forEach(old -> deleted.add(old.getKey()));
        // The state hash depends on the order of the rows, so the deletions must stay last.
        deleted.forEach(name -> difference.write(key(kind, name), null));
    }

    public static AuthState load(Engine engine) {
        byte[] state = engine.get(Column.META, new byte[] {STATE});
        if (state == null) {
            return AuthState.OFF;
        }
        var in = new ByteReader(state);
        boolean isEnabled = in.readByte() == 1;
        long revision = in.readVarint();
        var tokenKey = in.readBytes();
        long personDeletedMillis = in.remaining() == 0 ? 0 : in.readVarint();
        in.requireEnd();
        var users = new TreeMap<String, User>();
        var userRoles = new TreeMap<String, UserRole>();
        scan(engine, USER, (name, row) -> users.put(name, decodeUser(name, row)));
        scan(engine, ROLE, (name, row) -> userRoles.put(name, decodeRole(name, row)));
        var deleted = new TreeMap<String, Long>();
        scan(engine, DELETED_NAME, (name, row) -> deleted.put(name, row.readLong()));
        return new AuthState(isEnabled, revision, tokenKey, users, userRoles)
                .with(new DeletedNames(deleted))
                .withPersonDeletedAt(personDeletedMillis);
    }

    private interface Row {
        void read(String name, ByteReader row);
    }

    private static void scan(Engine engine, byte kind, Row row) {
        try (var cursor = engine.scan(Column.META, new byte[] {kind}, new byte[] {(byte) (kind + 1)})) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                row.read(new String(key, 1, key.length - 1, StandardCharsets.UTF_8), new ByteReader(cursor.value()));
            }
        }
    }

    private static byte[] key(byte kind, String name) {
        return new ByteWriter(32)
                .writeByte(kind)
                .writeRaw(name.getBytes(StandardCharsets.UTF_8))
                .toByteArray();
    }

    private static byte[] state(AuthState authState) {
        var out = new ByteWriter(64)
                .writeByte(authState.isEnabled() ? 1 : 0)
                .writeVarint(authState.revision())
                .writeBytes(authState.tokenKey());
        long deletedMillis = authState.personDeletedMillis();
        return (deletedMillis == 0 ? out : out.writeVarint(deletedMillis)).toByteArray();
    }

    private static byte[] encode(User user) {
        var out = new ByteWriter(128).writeText(user.passwordHash()).writeVarint(user.passwordRevision());
        out.writeList(user.roles(), ByteWriter::writeText);
        if (!user.identity().equals(UserIdentity.implied(user.passwordRevision()))) {
            user.logins().write(user.limits().write(out));
            return out.writeLong(user.identity().id())
                    .writeLong(user.identity().generation())
                    .toByteArray();
        }
        return user.logins().equals(UserLogins.NONE)
                ? withLimits(out, user.limits())
                : user.logins().write(user.limits().write(out)).toByteArray();
    }

    /// Appends the limits to a row. Most users and roles have no limits, and then nothing is
    /// appended.
    private static byte[] withLimits(ByteWriter out, UserLimits limits) {
        return (limits.isEmpty() ? out : limits.write(out)).toByteArray();
    }

    private static User decodeUser(String name, ByteReader in) {
        String hash = in.readText();
        long revision = in.readVarint();
        var roles = new TreeSet<>(in.readList(ByteReader::readText));
        var limits = in.remaining() == 0 ? UserLimits.NONE : UserLimits.read(in);
        var logins = in.remaining() == 0 ? UserLogins.NONE : UserLogins.read(in);
        var identity =
                in.remaining() == 0 ? UserIdentity.implied(revision) : new UserIdentity(in.readLong(), in.readLong());
        in.requireEnd();
        return new User(name, hash, revision, roles, limits, logins, identity);
    }

    private static byte[] encode(UserRole userRole) {
        var out = new ByteWriter(128).writeList(userRole.rangePermissions(), CommandFields::write);
        if (userRole.derivation() instanceof UserRole.Derivation(int module, long digest)) {
            out.writeVarint(module).writeLong(digest);
        } else {
            out.writeVarint(0);
        }
        return userRole.teamId() == 0
                ? withLimits(out, userRole.limits())
                : userRole.limits().write(out).writeLong(userRole.teamId()).toByteArray();
    }

    private static UserRole decodeRole(String name, ByteReader in) {
        var rangePermissions = in.readList(CommandFields::readPermission);
        int module = (int) in.readVarint();
        var derivation = module == 0 ? null : new UserRole.Derivation(module, in.readLong());
        var limits = in.remaining() == 0 ? UserLimits.NONE : UserLimits.read(in);
        long teamId = in.remaining() == 0 ? 0 : in.readLong();
        in.requireEnd();
        return new UserRole(name, rangePermissions, limits, derivation, teamId);
    }
}
