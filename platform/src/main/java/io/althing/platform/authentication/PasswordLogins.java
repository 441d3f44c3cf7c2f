package io.althing.platform.authentication;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.authentication.PasswordHasher.PasswordCheck;
import io.althing.store.auth.User;
import io.althing.store.data.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Passwords that clients send with every request, or on many connections. Comparing one takes long
/// on purpose, so a correct one is remembered until the user gets another. Any thread.
public final class PasswordLogins {
    private static final int SALT_BYTES = 32;

    /// @param passwordHash of the user at that time
    private record Login(String passwordHash, CompletableFuture<Outcome<PasswordCheck>> result) {}

    private final Member member;
    private final ClientAuthentication authentication;
    private final byte[] salt = new byte[SALT_BYTES];

    /// By digest of user and password. Wrong passwords are not kept.
    private final Map<Bytes, Login> logins = new ConcurrentHashMap<>();

    public PasswordLogins(Member member, ClientAuthentication authentication) {
        this.member = member;
        this.authentication = authentication;
        new SecureRandom().nextBytes(salt);
    }

    /// Does what [ClientAuthentication#checkPassword] does.
    ///
    /// @param address IP address of the client
    public void check(String user, String password, String address, Consumer<Outcome<PasswordCheck>> then) {
        Bytes digest = digest(user, password);
        User known = member.store().auth().user(user);
        var login = new Login(known == null ? "" : known.passwordHash(), new CompletableFuture<>());
        Login earlier = logins.putIfAbsent(digest, login);
        if (earlier != null && earlier.passwordHash().equals(login.passwordHash())) {
            earlier.result().thenAccept(then);
            return;
        }
        logins.put(digest, login);
        login.result().thenAccept(then);
        authentication.checkPassword(user, address, password, outcome -> {
            if (!outcome.equals(new Outcome.Answered<>(PasswordCheck.CORRECT))) {
                logins.remove(digest, login);
            }
            login.result().complete(outcome);
        });
    }

    private Bytes digest(String user, String password) {
        try {
            MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            sha256.update(salt);
            sha256.update((user + ":" + password).getBytes(StandardCharsets.UTF_8));
            return Bytes.wrap(sha256.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
