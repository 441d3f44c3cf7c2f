package io.althing.platform.authentication;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import io.althing.store.data.Digests;
import io.althing.store.data.Limit;
import io.althing.store.share.RoundRobinExecutor;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Hashes and verifies passwords with bcrypt, which is slow on purpose. The work runs on one
/// dedicated thread with a bounded queue, so a flood of logins delays only other logins.
/// Thread-safe.
public final class PasswordHasher implements AutoCloseable {
    /// A login with a longer user name is refused at once unless that user exists. This bounds the
    /// memory of the queue and of [LoginDelays].
    private static final int NAME_LENGTH_MAX = 256;

    private static final int MATCHED_MAX = 10_000;

    /// The maximum length of a password in UTF-8. bcrypt would ignore any further bytes.
    @Limit(of = "password", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    public static final int BYTES_MAX = 72;

    @Limit(
            of = "logins from one address that wait for their password to be compared",
            per = Limit.Per.CONNECTION,
            beyond = "try later")
    static final int ADDRESS_WAITING_MAX = 256;

    @Limit(
            of = "logins that wait for their password to be compared",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later")
    private static final int WAITING_MAX = 1_024;

    /// The result of checking a password.
    public enum PasswordCheck {
        CORRECT,
        WRONG,
        /// The password was not checked, because there were too many wrong passwords before.
        THROTTLED
    }

    private final int cost;
    private final ExecutorService hashExecutor;

    /// The addresses of the clients take turns, so a flood of logins from one address delays a login
    /// from another address by only one hash.
    private final RoundRobinExecutor turns;

    private final LoginDelays delays;
    private final AtomicLong comparisons = new AtomicLong();
    private final byte[] salt = new byte[32];

    /// Maps a bcrypt hash to the salted digest of its password. Only the hashing thread uses it.
    private final Map<String, byte[]> matched = new HashMap<>();

    /// The hash to compare with if the user does not exist, so that the refusal takes as long as
    /// for a wrong password.
    private final String placeholderHash;

    /// @param cost bcrypt's cost factor, 4 to 31; each step doubles the work
    public PasswordHasher(int cost, ThreadFactory threads) {
        this.cost = cost;
        new SecureRandom().nextBytes(salt);
        this.delays = new LoginDelays(System::nanoTime);
        // The salt and the hash are arbitrary. Only the cost matters, because it determines how long a comparison
        // takes.
        this.placeholderHash = "$2a$" + (cost < 10 ? "0" : "") + cost + "$abcdefghijklmnopqrstuu" + "0".repeat(31);
        this.hashExecutor = Executors.newSingleThreadExecutor(threads);
        this.turns = new RoundRobinExecutor(hashExecutor, WAITING_MAX);
    }

    /// Hashes a password in the background, and passes the hash to `then` on the hashing thread.
    ///
    /// @throws RejectedExecutionException if the queue is full
    public void hash(String password, Consumer<String> then) {
        hash("", password, then);
    }

    /// Works like [#hash(String, Consumer)], but takes turns with other teams and users.
    ///
    /// @param payer the team or user that asks for the hash
    public void hash(String payer, String password, Consumer<String> then) {
        execute(
                "user " + payer,
                () -> then.accept(BCrypt.with(LongPasswordStrategies.strict(BCrypt.Version.VERSION_2A))
                        .hashToString(cost, password.toCharArray())));
    }

    /// Checks a password against a hash in the background.
    ///
    /// @param address the client's IP address
    /// @param hash the user's password hash; empty if the user does not exist or has no password
    /// @param then is called with the result, either on the hashing thread or before this method
    ///     returns
    /// @throws RejectedExecutionException if the queue is full
    public void verify(String user, String address, String password, String hash, Consumer<PasswordCheck> then) {
        if (isTooLong(password) || (hash.isEmpty() && user.length() > NAME_LENGTH_MAX)) {
            then.accept(PasswordCheck.WRONG);
            return;
        }
        String name = user.substring(0, Math.min(user.length(), NAME_LENGTH_MAX));
        execute(address, () -> then.accept(verdict(name, address, password, hash)));
    }

    /// Compares a password from the member's own settings with a hash, in the background. Unlike
    /// [#verify], a difference does not count as a failed login.
    public void compare(String password, String hash, Consumer<Boolean> then) {
        execute("", () -> then.accept(!hash.isEmpty() && matches(password, hash)));
    }

    private synchronized void execute(String address, Runnable task) {
        if (turns.isFullFor(address) || turns.countOf(address) >= ADDRESS_WAITING_MAX) {
            throw new RejectedExecutionException("too many passwords wait to be hashed");
        }
        turns.execute(address, task);
    }

    private PasswordCheck verdict(String user, String address, String password, String hash) {
        if (!delays.isAllowed(user, address)) {
            return PasswordCheck.THROTTLED;
        }
        boolean isRight = matches(password, hash.isEmpty() ? placeholderHash : hash) && !hash.isEmpty();
        if (isRight) {
            delays.recordSuccess(user, address);
        } else {
            delays.recordFailure(user, address);
        }
        return isRight ? PasswordCheck.CORRECT : PasswordCheck.WRONG;
    }

    /// Skips bcrypt for a password that has matched this hash before. Otherwise, clients that retry
    /// after a timeout would keep the queue so long that no login ever ends in time.
    private boolean matches(String password, String hash) {
        MessageDigest sha256 = Digests.sha256();
        sha256.update(salt);
        byte[] digest = sha256.digest((hash + password).getBytes(StandardCharsets.UTF_8));
        if (MessageDigest.isEqual(digest, matched.get(hash))) {
            return true;
        }
        comparisons.incrementAndGet();
        if (!BCrypt.verifyer().verify(password.toCharArray(), hash.toCharArray()).verified) {
            return false;
        }
        if (matched.size() >= MATCHED_MAX) {
            matched.clear();
        }
        matched.put(hash, digest);
        return true;
    }

    /// Returns how many passwords bcrypt has compared.
    long comparisons() {
        return comparisons.get();
    }

    public static boolean isTooLong(String password) {
        return password.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX;
    }

    /// Returns whether a text has the format of a bcrypt hash.
    public static boolean isHash(String text) {
        try {
            BCrypt.Version.VERSION_2A.parser.parse(text.getBytes(StandardCharsets.UTF_8));
            return true;
        } catch (Exception _) {
            return false;
        }
    }

    /// Returns whether checking a password against this bcrypt hash takes longer than against the
    /// hashes that this member creates. One check with the highest cost takes days.
    public boolean isCostlier(String hash) {
        return !hash.matches("(?s).{4}[0-9]{2}.*") || Integer.parseInt(hash, 4, 6, 10) > cost;
    }

    @Override
    public void close() {
        hashExecutor.shutdownNow();
    }
}
