package io.althing.platform.authentication;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.authentication.PasswordHasher.PasswordCheck;
import io.althing.platform.concurrent.Background;
import io.althing.store.auth.User;
import io.althing.store.data.Bytes;
import io.althing.store.data.Digests;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// A cache of successful password checks, for clients that send their password with every request
/// or on many connections. bcrypt is slow on purpose, so a correct password is remembered until the
/// user's password changes. Thread-safe.
///
/// The first login from each address still goes through the queue and the throttling of
/// [PasswordHasher]. If a cached password were accepted at once, an address that is throttled for
/// wrong passwords could go on guessing at full speed.
public final class PasswordLogins {
    private static final int SALT_BYTES = 32;
    private static final int LOGINS_MAX = 50_000;

    private record Attempt(Bytes digest, String address) {}

    /// A running or successful password check.
    ///
    /// @param password the user's identity and password hash when the check began
    private record Login(List<?> password, CompletableFuture<Outcome<CheckedPassword>> result) {}

    private final Member member;
    private final ClientAuthentication authentication;
    private final byte[] salt = new byte[SALT_BYTES];

    /// The running and the successful checks. Failed checks are removed.
    private final Map<Attempt, Login> logins = new ConcurrentHashMap<>();

    public PasswordLogins(Member member, ClientAuthentication authentication) {
        this.member = member;
        this.authentication = authentication;
        new SecureRandom().nextBytes(salt);
    }

    /// Checks a password like [ClientAuthentication#checkPassword], but answers from the cache if
    /// possible.
    ///
    /// @param address the IP address of the client
    public void check(String user, String password, String address, Consumer<Outcome<CheckedPassword>> then) {
        if (AccessTokens.isSecret(password)) {
            // A token is never cached, because it can end while the user's password stays.
            CheckedPassword local = authentication.checkToken(member.store().auth(), user, password);
            if (local.check() == PasswordCheck.CORRECT) {
                then.accept(new Outcome.Answered<>(local));
            } else {
                authentication.checkPassword(user, address, password, then);
            }
            return;
        }
        if (logins.size() > LOGINS_MAX) {
            logins.clear();
        }
        var attempt = new Attempt(digest(user, password), address);
        User known = member.store().auth().user(user);
        var login = new Login(
                known == null ? List.of() : List.of(known.identity(), known.passwordHash()), new CompletableFuture<>());
        Login earlier = logins.putIfAbsent(attempt, login);
        if (earlier != null && earlier.password().equals(login.password())) {
            Background.logFailure(earlier.result().thenAccept(then));
            return;
        }
        logins.put(attempt, login);
        Background.logFailure(login.result().thenAccept(then));
        authentication.checkPassword(user, address, password, outcome -> {
            boolean isCorrect = outcome instanceof Outcome.Answered<CheckedPassword>(var checked)
                    && checked.check() == PasswordCheck.CORRECT;
            if (!isCorrect) {
                logins.remove(attempt, login);
            }
            login.result().complete(outcome);
        });
    }

    private Bytes digest(String user, String password) {
        MessageDigest sha256 = Digests.sha256();
        sha256.update(salt);
        sha256.update((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        return Bytes.wrap(sha256.digest());
    }
}
