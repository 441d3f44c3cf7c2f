package io.althing.platform.authentication;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import io.althing.store.data.Limit;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Hashes passwords. This takes long on purpose, and therefore has one separate thread and a short
/// queue: a flood of logins delays only logins.
public final class PasswordHasher implements AutoCloseable {
    /// A longer name is neither queued nor remembered, unless such a user exists.
    private static final int NAME_LENGTH_MAX = 256;

    /// The length that bcrypt uses; more characters would have no effect.
    @Limit(of = "password", unit = Limit.Unit.BYTES)
    public static final int BYTES_MAX = 72;

    /// The result of a comparison.
    public enum PasswordCheck {
        CORRECT,
        WRONG,
        /// Not compared, because of too many wrong passwords before.
        THROTTLED
    }

    private final int cost;
    private final HashingQueue queue = new HashingQueue();

    /// Has one task for each one in the queue.
    private final ExecutorService hashExecutor;

    private final LoginDelays delays;

    /// Compared if there is no such user: the refusal then takes as long as for a wrong password.
    private final String placeholderHash;

    /// @param cost the binary logarithm of the work, 4 to 31
    public PasswordHasher(int cost, ThreadFactory threads) {
        this.cost = cost;
        this.delays = new LoginDelays(System::nanoTime);
        // An arbitrary salt and hash.
        this.placeholderHash = "$2a$" + (cost < 10 ? "0" : "") + cost + "$abcdefghijklmnopqrstuu" + "0".repeat(31);
        this.hashExecutor = Executors.newSingleThreadExecutor(threads);
    }

    /// @throws RejectedExecutionException if the queue is full
    public void hash(String password, Consumer<String> then) {
        execute(
                "",
                () -> then.accept(BCrypt.with(LongPasswordStrategies.strict(BCrypt.Version.VERSION_2A))
                        .hashToString(cost, password.toCharArray())));
    }

    /// @param hash empty if there is no such user, or one without a password
    /// @param address the client's IP address
    /// @param then called on another thread, or within the call
    /// @throws RejectedExecutionException if the queue is full
    public void verify(String user, String address, String password, String hash, Consumer<PasswordCheck> then) {
        verify(user, address, password, hash, _ -> false, then);
    }

    /// @param isKnown says whether the password is known to fit a hash. That saves the work, but not the delay
    ///     after wrong passwords
    void verify(
            String user,
            String address,
            String password,
            String hash,
            Predicate<String> isKnown,
            Consumer<PasswordCheck> then) {
        if (isTooLong(password) || (hash.isEmpty() && user.length() > NAME_LENGTH_MAX)) {
            then.accept(PasswordCheck.WRONG);
            return;
        }
        String name = user.substring(0, Math.min(user.length(), NAME_LENGTH_MAX));
        execute(address, () -> then.accept(verdict(name, address, password, hash, isKnown)));
    }

    private void execute(String address, Runnable task) {
        queue.add(address, task);
        hashExecutor.execute(() -> queue.remove().run());
    }

    private PasswordCheck verdict(
            String user, String address, String password, String hash, Predicate<String> isKnown) {
        if (!delays.isAllowed(user, address)) {
            return PasswordCheck.THROTTLED;
        }
        String compared = hash.isEmpty() ? placeholderHash : hash;
        boolean isRight = (isKnown.test(hash)
                        || BCrypt.verifyer().verify(password.toCharArray(), compared.toCharArray()).verified)
                && !hash.isEmpty();
        if (isRight) {
            delays.recordSuccess(user, address);
        } else {
            delays.recordFailure(user, address);
        }
        return isRight ? PasswordCheck.CORRECT : PasswordCheck.WRONG;
    }

    public static boolean isTooLong(String password) {
        return password.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX;
    }

    /// Whether a text is a hash of bcrypt.
    public static boolean isHash(String text) {
        try {
            BCrypt.Version.VERSION_2A.parser.parse(text.getBytes(StandardCharsets.UTF_8));
            return true;
        } catch (Exception _) {
            return false;
        }
    }

    @Override
    public void close() {
        hashExecutor.shutdownNow();
    }
}
