package io.althing.server.bootstrap;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.environment.SerialScheduler;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.PasswordHasher;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.server.config.RootPassword;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Turns authentication on with `--root-password`, before the member serves any client. If
/// authentication is already on, it changes nothing.
///
/// Each round reads the current users, and proposes the one change that is missing next. A start
/// therefore continues after a crash, and all members can run it at the same time. The changes are
/// proposed without a user, so the cluster refuses them as soon as authentication is on. A slow
/// member can thus never replace a password that clients are already using.
public final class AuthenticationStart {
    private static final System.Logger LOG = System.getLogger(AuthenticationStart.class.getName());
    private static final long RETRY_NANOS = 200_000_000L;
    private static final int FAILURES_BEFORE_WARNING = 5;
    private static final int TOKEN_KEY_BYTES = 32;

    private final Member member;
    private final PasswordHasher hasher;
    private final SerialScheduler scheduler;
    private final RootPassword password;
    private final SecureRandom random = new SecureRandom();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private int failures;

    private AuthenticationStart(
            Member member, PasswordHasher hasher, SerialScheduler scheduler, RootPassword password) {
        this.member = member;
        this.hasher = hasher;
        this.scheduler = scheduler;
        this.password = password;
    }

    /// Closes the gate for clients until authentication is on. Does not block.
    public static void begin(Member member, ProtocolContext context, SerialScheduler scheduler, RootPassword password) {
        var start = new AuthenticationStart(member, context.passwordHasher(), scheduler, password);
        context.clientGate()
                .hold("this member has not yet confirmed that authentication is on (--root-password)", start.done);
        start.nextRound();
    }

    private void nextRound() {
        member.awaitLinearizable(outcome -> scheduler.execute(() -> {
            if (outcome instanceof Outcome.Unavailable<?>) {
                scheduler.schedule(RETRY_NANOS, this::nextRound);
                return;
            }
            AuthState auth = member.store().auth();
            if (auth.user(User.ROOT) instanceof User root) {
                hasher.compare(
                        password.text(),
                        root.passwordHash(),
                        isEqual -> scheduler.execute(() -> continueWith(auth, root, isEqual)));
            } else {
                withHash(hash -> propose(new AuthChange.AddUser(User.ROOT, hash)));
            }
        }));
    }

    private void continueWith(AuthState auth, User root, boolean hasPassword) {
        if (auth.isEnabled()) {
            if (!hasPassword) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=root_password_differs note=\"root keeps its stored password, because --root-password"
                                + " applies only while authentication is off. Change the password with `ctl user"
                                + " passwd root`, or with `ctl reset-root-password` if it is lost\"");
            }
            done.complete(null);
        } else if (!hasPassword) {
            withHash(hash -> propose(new AuthChange.ChangePassword(User.ROOT, hash)));
        } else if (!root.roles().contains(UserRole.ROOT)) {
            propose(new AuthChange.GrantRole(User.ROOT, UserRole.ROOT));
        } else {
            byte[] key = new byte[TOKEN_KEY_BYTES];
            random.nextBytes(key);
            propose(new AuthChange.Enable(Bytes.wrap(key)));
        }
    }

    private void withHash(Consumer<String> then) {
        hasher.hash(password.text(), hash -> scheduler.execute(() -> then.accept(hash)));
    }

    private void propose(AuthChange change) {
        var origin = new RequestOrigin(
                member.majorityClock().millis(), member.status().memberId(), "");
        member.write(
                change.onBehalfOf(Caller.ANONYMOUS.withOrigin(origin)),
                outcome -> scheduler.execute(() -> proposed(change, outcome)));
    }

    private void proposed(AuthChange change, Outcome<CommandResult> outcome) {
        RequestException failure = switch (outcome) {
            case Outcome.Answered<CommandResult>(CommandResult.Failed failed) -> RequestErrors.of(failed.failure());
            case Outcome.Answered<CommandResult> _ -> null;
            case Outcome.Unavailable<CommandResult> unavailable -> RequestErrors.of(unavailable);
        };
        if (failure != null) {
            // A few failures are normal, because another member may have made the same change.
            if (++failures == FAILURES_BEFORE_WARNING) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=authentication_not_enabled reason=\"{0}\"",
                        failure.getMessage());
            }
            scheduler.schedule(RETRY_NANOS, this::nextRound);
            return;
        }
        if (change instanceof AuthChange.Enable) {
            LOG.log(System.Logger.Level.INFO, "event=authentication_enabled note=\"clients must log in\"");
        }
        nextRound();
    }
}
