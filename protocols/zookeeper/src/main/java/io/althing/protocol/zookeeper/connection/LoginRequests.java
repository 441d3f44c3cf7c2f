package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.AclCheck;
import io.althing.feature.zookeeper.state.Identity;
import io.althing.platform.authentication.CheckedPassword;
import io.althing.platform.authentication.PasswordHasher.PasswordCheck;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.protocol.zookeeper.wire.ErrorCode;
import io.althing.protocol.zookeeper.wire.Records;
import io.althing.protocol.zookeeper.wire.Request;
import io.althing.protocol.zookeeper.wire.Response;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.data.Digests;
import io.althing.store.data.Limit;
import io.netty.channel.Channel;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.SetSASLResponse;
import org.jspecify.annotations.Nullable;

/// Handles the login requests of one connection, which add identities to it. While the cluster's
/// authentication is on, a password must belong to a user of the cluster, and the connection gets
/// that user's roles. If anonymous clients are allowed, any other password is accepted too. As in
/// ZooKeeper, it then only adds an identity for ACLs.
final class LoginRequests {
    static final Identity SUPER = new Identity("super", "");

    private static final Response FAILED = Response.failed(ErrorCode.AUTH_FAILED);

    @Limit(
            of = "wait of a digest after wrong passwords from its address",
            per = Limit.Per.CONNECTION,
            unit = Limit.Unit.MILLISECONDS,
            beyond = "the connection is closed")
    private static final int WAIT_MILLIS_MAX = 10_000;

    private static final int RETRY_MILLIS = 250;
    private static final int RETRIES_MAX = WAIT_MILLIS_MAX / RETRY_MILLIS;

    private final ConnectionEnvironment environment;
    private final SessionConnection connection;
    private final Channel channel;
    private final ClientConnection client;
    private final Credentials credentials;
    private @Nullable SaslLogin saslLogin;

    LoginRequests(
            ConnectionEnvironment environment,
            SessionConnection connection,
            Channel channel,
            ClientConnection client,
            Credentials credentials) {
        this.connection = connection;
        this.channel = channel;
        this.environment = environment;
        this.client = client;
        this.credentials = credentials;
    }

    /// Handles an `addAuth` request.
    ///
    /// @param reply receives the response on the event loop. It must close the connection after an
    ///     error
    void addAuth(Request request, Consumer<Response> reply) {
        if (!(request.body() instanceof AuthPacket packet) || packet.getAuth() == null) {
            reply.accept(FAILED);
            return;
        }
        switch (Records.text(packet.getScheme())) {
            case "digest" -> digest(new String(packet.getAuth(), StandardCharsets.UTF_8), reply);
            // The connection already has the identity of its IP address.
            case "ip" -> reply.accept(Response.EMPTY);
            case "x509" -> reply.accept(credentials.has("x509") ? Response.EMPTY : FAILED);
            default -> reply.accept(FAILED);
        }
    }

    private void digest(String login, Consumer<Response> reply) {
        // The login has the form user:password. Without a colon, the whole text is the user name.
        String[] userAndPassword = login.split(":", 2);
        String user = userAndPassword[0];
        var identity = new Identity("digest", user + ":" + hash(login));
        User known = environment.member().store().auth().user(user);
        if (identity.id().equals(environment.options().superDigest())) {
            credentials.logIn(environment.member().store().auth().vouchedFor(User.ROOT));
            reply.accept(credentials.add(SUPER) && credentials.add(identity) ? Response.EMPTY : FAILED);
        } else if (acceptsAnyDigest() && (known == null || userAndPassword.length == 1)) {
            reply.accept(credentials.add(identity) ? Response.EMPTY : FAILED);
        } else if (userAndPassword.length == 1) {
            reply.accept(FAILED);
        } else {
            compare(user, userAndPassword[1], identity, RETRIES_MAX, reply);
        }
    }

    /// Returns whether a digest that is not a user's password is accepted as an identity for ACLs.
    /// The passwords of existing users are still checked, even while authentication is off, because
    /// ACLs may name these users.
    private boolean acceptsAnyDigest() {
        return !environment.member().store().auth().isEnabled()
                || environment.authentication().anonymous().user() != null;
    }

    /// Checks the password of a user, and replies with the result. If any digest is accepted and
    /// the password cannot be checked right now, the check is retried, because neither a rejection
    /// nor a mere ACL identity would be correct. After the last retry the connection is closed:
    /// clients reconnect after a close, but give up after an error.
    private void compare(String user, String password, Identity identity, int retries, Consumer<Response> reply) {
        User known = environment.member().store().auth().user(user);
        // The id contains the user's name, which can be of any length.
        var attempt = new WrongDigests.Attempt(
                client.address(), hash(identity.id()), known == null ? "" : known.passwordHash());
        if (acceptsAnyDigest() && environment.wrongDigests().contains(attempt)) {
            reply.accept(credentials.add(identity) ? Response.EMPTY : FAILED);
            return;
        }
        connection.<CheckedPassword>submit(
                then -> environment.authentication().checkPassword(user, client.address(), password, then), checked -> {
                    if (checked.check() == PasswordCheck.CORRECT) {
                        reply.accept(loggedIn(user, checked.caller()));
                    } else if (!acceptsAnyDigest()) {
                        reply.accept(FAILED);
                    } else if (checked.check() == PasswordCheck.WRONG) {
                        environment.wrongDigests().add(attempt);
                        reply.accept(credentials.add(identity) ? Response.EMPTY : FAILED);
                    } else if (retries > 0 && connection.isOpen()) {
                        Runnable again = () -> compare(user, password, identity, retries - 1, reply);
                        Background.schedule(channel.eventLoop(), again, RETRY_MILLIS, TimeUnit.MILLISECONDS);
                    } else {
                        connection.close();
                    }
                });
    }

    private Response loggedIn(String user, Caller caller) {
        credentials.logIn(caller);
        return credentials.add(AclCheck.ofUser(user)) ? Response.EMPTY : FAILED;
    }

    /// Returns the Base64-encoded SHA-1 hash of `user:password`, as it appears in digest ACLs.
    private static String hash(String login) {
        byte[] digest = Digests.of("SHA-1").digest(login.getBytes(StandardCharsets.UTF_8));
        return Base64.getEncoder().encodeToString(digest);
    }

    /// Handles one step of a SASL login.
    void sasl(@Nullable GetSASLRequest request, Consumer<Response> reply) {
        byte[] token = request == null ? null : request.getToken();
        if (saslLogin == null) {
            saslLogin = SaslLogin.start(environment.options().saslPasswords());
        }
        byte[] challenge = saslLogin == null ? null : saslLogin.next(token == null ? new byte[0] : token);
        if (saslLogin == null || challenge == null) {
            environment.authentication().loginFailed("", client.address());
            reply.accept(FAILED);
        } else if (saslLogin.user() instanceof String user) {
            saslLogin = null;
            finishSasl(user, Response.of(new SetSASLResponse(challenge)), reply);
        } else {
            reply.accept(Response.of(new SetSASLResponse(challenge)));
        }
    }

    /// The lines of the SASL file have no dates. So if a name had an earlier user, its line counts
    /// only if it has a password or token of the current user.
    private void finishSasl(String user, Response success, Consumer<Response> reply) {
        Consumer<Caller> finish = caller -> {
            boolean isAccepted = caller.user() != null && credentials.add(new Identity("sasl", user));
            if (isAccepted) {
                credentials.logIn(caller);
            }
            reply.accept(isAccepted ? success : FAILED);
        };
        var auth = environment.member().store().auth();
        if (auth.user(user) != null && auth.deletedNames().isOutdated(user, 0)) {
            String password = environment.options().saslPasswords().getOrDefault(user, "");
            connection.<CheckedPassword>submit(
                    then -> environment.authentication().checkPassword(user, client.address(), password, then),
                    checked -> finish.accept(checked.caller()));
        } else {
            finish.accept(auth.vouchedFor(user, 0));
        }
    }
}
