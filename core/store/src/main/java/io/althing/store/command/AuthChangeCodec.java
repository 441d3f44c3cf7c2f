package io.althing.store.command;

import io.althing.store.auth.AccessToken;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserLimits;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import java.util.List;

/// Encodes and decodes changes of users and roles for the log; see [CommandCodec].
final class AuthChangeCodec {
    private static final int ENABLE = 20;
    private static final int DISABLE = 21;
    private static final int ADD_USER = 22;
    private static final int DELETE_USER = 23;
    private static final int CHANGE_PASSWORD = 24;
    private static final int GRANT_ROLE = 25;
    private static final int REVOKE_ROLE = 26;
    private static final int ADD_ROLE = 27;
    private static final int DELETE_ROLE = 28;
    private static final int GRANT_PERMISSION = 29;
    private static final int REVOKE_PERMISSION = 30;
    private static final int LIMIT_USER = 38;
    private static final int LIMIT_ROLE = 39;
    private static final int CHANGE_OWN_PASSWORD = 100;
    private static final int ADD_TOKEN = 101;
    private static final int ROTATE_TOKEN = 102;
    private static final int REVOKE_TOKEN = 103;
    private static final int EXPIRE_TOKENS = 104;
    private static final int SIGN_IN = 105;
    private static final int PUT_TEAM = 90;
    private static final int DELETE_TEAM = 91;
    private static final int NARROW_TEAM = 92;

    private AuthChangeCodec() {}

    static void write(ByteWriter out, AuthChange command) {
        switch (command) {
            case AuthChange.Enable(var tokenKey) -> out.writeByte(ENABLE).writeBytes(tokenKey);
            case AuthChange.Disable _ -> out.writeByte(DISABLE);
            case AuthChange.AddUser(var name, var hash) ->
                out.writeByte(ADD_USER).writeText(name).writeText(hash);
            case AuthChange.DeleteUser(var name) -> out.writeByte(DELETE_USER).writeText(name);
            case AuthChange.ChangePassword(var name, var hash) ->
                out.writeByte(CHANGE_PASSWORD).writeText(name).writeText(hash);
            case AuthChange.GrantRole(var user, var role) ->
                out.writeByte(GRANT_ROLE).writeText(user).writeText(role);
            case AuthChange.RevokeRole(var user, var role) ->
                out.writeByte(REVOKE_ROLE).writeText(user).writeText(role);
            case AuthChange.AddRole(var name) -> out.writeByte(ADD_ROLE).writeText(name);
            case AuthChange.DeleteRole(var name) -> out.writeByte(DELETE_ROLE).writeText(name);
            case AuthChange.GrantPermission(var role, var rangePermission) ->
                CommandFields.write(out.writeByte(GRANT_PERMISSION).writeText(role), rangePermission);
            case AuthChange.RevokePermission(var role, var range) ->
                CommandFields.write(out.writeByte(REVOKE_PERMISSION).writeText(role), range);
            case AuthChange.LimitUser(var name, var change) ->
                change.write(out.writeByte(LIMIT_USER).writeText(name));
            case AuthChange.LimitRole(var name, var change) ->
                change.write(out.writeByte(LIMIT_ROLE).writeText(name));
            case AuthChange.OfLogins change -> writeLogins(out, change);
            case AuthChange.PutTeam team -> {
                out.writeByte(PUT_TEAM).writeText(team.name()).writeByte(team.isNew() ? 1 : 0);
                for (List<RangePermission> permissions : List.of(team.ofAdmins(), team.ofWriters(), team.ofReaders())) {
                    out.writeList(permissions, CommandFields::write);
                }
            }
            case AuthChange.NarrowTeam(var name, var generated) ->
                out.writeByte(NARROW_TEAM).writeText(name).writeList(generated, CommandFields::write);
            case AuthChange.DeleteTeam(var name) -> out.writeByte(DELETE_TEAM).writeText(name);
        }
    }

    private static void writeLogins(ByteWriter out, AuthChange.OfLogins command) {
        switch (command) {
            case AuthChange.ChangeOwnPassword(var name, var revision, var hash) ->
                out.writeByte(CHANGE_OWN_PASSWORD)
                        .writeText(name)
                        .writeLong(revision)
                        .writeText(hash);
            case AuthChange.AddToken(var user, var token) ->
                token.write(out.writeByte(ADD_TOKEN).writeText(user));
            case AuthChange.RotateToken(var user, var token, var oldUntilMillis) ->
                token.write(out.writeByte(ROTATE_TOKEN).writeText(user)).writeLong(oldUntilMillis);
            case AuthChange.RevokeToken(var user, var name) ->
                out.writeByte(REVOKE_TOKEN).writeText(user).writeText(name);
            case AuthChange.ExpireTokens(var nowMillis) ->
                out.writeByte(EXPIRE_TOKENS).writeLong(nowMillis);
            case AuthChange.SignIn(var name, var subject, var roles, var session) -> {
                out.writeByte(SIGN_IN).writeText(name).writeText(subject).writeList(roles, ByteWriter::writeText);
                session.write(out);
            }
        }
    }

    static AuthChange read(int kind, ByteReader in) {
        return switch (kind) {
            case ENABLE -> new AuthChange.Enable(in.readBytes());
            case DISABLE -> new AuthChange.Disable();
            case ADD_USER -> new AuthChange.AddUser(in.readText(), in.readText());
            case DELETE_USER -> new AuthChange.DeleteUser(in.readText());
            case CHANGE_PASSWORD -> new AuthChange.ChangePassword(in.readText(), in.readText());
            case GRANT_ROLE -> new AuthChange.GrantRole(in.readText(), in.readText());
            case REVOKE_ROLE -> new AuthChange.RevokeRole(in.readText(), in.readText());
            case ADD_ROLE -> new AuthChange.AddRole(in.readText());
            case DELETE_ROLE -> new AuthChange.DeleteRole(in.readText());
            case GRANT_PERMISSION -> new AuthChange.GrantPermission(in.readText(), CommandFields.readPermission(in));
            case REVOKE_PERMISSION -> new AuthChange.RevokePermission(in.readText(), CommandFields.readRange(in));
            case LIMIT_USER -> new AuthChange.LimitUser(in.readText(), UserLimits.read(in));
            case LIMIT_ROLE -> new AuthChange.LimitRole(in.readText(), UserLimits.read(in));
            case CHANGE_OWN_PASSWORD -> new AuthChange.ChangeOwnPassword(in.readText(), in.readLong(), in.readText());
            case ADD_TOKEN -> new AuthChange.AddToken(in.readText(), AccessToken.read(in));
            case ROTATE_TOKEN -> new AuthChange.RotateToken(in.readText(), AccessToken.read(in), in.readLong());
            case REVOKE_TOKEN -> new AuthChange.RevokeToken(in.readText(), in.readText());
            case EXPIRE_TOKENS -> new AuthChange.ExpireTokens(in.readLong());
            case SIGN_IN ->
                new AuthChange.SignIn(
                        in.readText(), in.readText(), in.readList(ByteReader::readText), AccessToken.read(in));
            case PUT_TEAM ->
                new AuthChange.PutTeam(
                        in.readText(),
                        in.readByte() != 0,
                        in.readList(CommandFields::readPermission),
                        in.readList(CommandFields::readPermission),
                        in.readList(CommandFields::readPermission));
            case NARROW_TEAM -> new AuthChange.NarrowTeam(in.readText(), in.readList(CommandFields::readPermission));
            case DELETE_TEAM -> new AuthChange.DeleteTeam(in.readText());
            default -> throw new IllegalArgumentException("unknown kind of command: " + kind);
        };
    }
}
