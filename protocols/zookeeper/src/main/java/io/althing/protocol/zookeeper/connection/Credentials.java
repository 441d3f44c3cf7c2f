package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.AclCheck;
import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.Identity;
import io.althing.node.Member;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.permission.RouteAccess;
import io.althing.store.auth.Caller;
import io.althing.store.auth.LoginProof;
import io.althing.store.command.Command;
import io.althing.store.data.Limit;
import io.netty.handler.ssl.SslHandler;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// Holds the logins of one connection. These are ZooKeeper identities, which node ACLs check, and
/// users of the cluster, whose roles are checked. A request must pass both checks.
final class Credentials {
    @Limit(
            of = "identities of a connection",
            per = Limit.Per.CONNECTION,
            unit = Limit.Unit.BYTES,
            beyond = "the login fails")
    private static final int BYTES_MAX = 8 << 10;

    private final Member member;
    private final ClientAuthentication authentication;
    private List<Identity> identities;
    private int sizeBytes;
    private boolean hadUser;

    /// The logins by the names of their users, the oldest first.
    private final Map<String, Caller> users = new LinkedHashMap<>();

    private Credentials(Member member, ClientAuthentication authentication, List<Identity> identities, Caller caller) {
        this.authentication = authentication;
        this.member = member;
        this.identities = identities;
        this.sizeBytes = identities.stream().mapToInt(Credentials::sizeBytes).sum();
        if (caller.user() != null && !caller.isAnonymous()) {
            logIn(caller);
        }
    }

    /// Creates the initial credentials of a connection from its address and its certificate.
    ///
    /// @param address the IP address of the client
    /// @param caller the user of the client's certificate, if certificates count as logins
    /// @param tls the TLS handler, or null if the connection is not encrypted
    static Credentials of(
            Member member,
            ClientAuthentication authentication,
            String address,
            Caller caller,
            @Nullable SslHandler tls) {
        var credentials = new Credentials(member, authentication, List.of(new Identity("ip", address)), caller);
        if (tls != null) {
            try {
                String subject = tls.engine().getSession().getPeerPrincipal().getName();
                credentials.add(new Identity("x509", subject));
            } catch (SSLPeerUnverifiedException _) {
                // The client has no certificate.
            }
        }
        return credentials;
    }

    List<Identity> identities() {
        return identities;
    }

    /// Returns the users that have logged in, followed by the user for anonymous clients, if there
    /// is one. A login therefore only adds permissions. Once a login has ended, there are no users,
    /// because the ACL identities of that login must not be used with the roles of another.
    private Stream<Caller> users() {
        return hasEndedLogin()
                ? Stream.empty()
                : Stream.concat(users.values().stream(), Stream.of(authentication.anonymous()))
                        .filter(caller ->
                                caller.user() != null && !caller.proof().equals(LoginProof.OUTDATED));
    }

    private boolean hasEndedLogin() {
        return !users.isEmpty() && users.values().stream().anyMatch(this::hasEnded);
    }

    /// A login without a proof has not ended: its certificate or SASL name has no user yet. That of a
    /// deleted user still serves for ACLs, until the name has another user.
    private boolean hasEnded(Caller caller) {
        var auth = member.store().auth();
        return caller.proof().equals(LoginProof.OUTDATED)
                ? auth.user(Objects.requireNonNull(caller.user())) != null
                : !caller.proof().equals(LoginProof.NONE) && !auth.knows(caller);
    }

    private boolean hasNoUser() {
        return users.isEmpty() && authentication.anonymous().user() == null;
    }

    /// Returns the user whose limits apply to this connection: the first user that logged in, or
    /// else the user for anonymous clients.
    Caller chargedCaller() {
        return users.isEmpty()
                ? authentication.anonymous()
                : users.values().iterator().next();
    }

    /// Wraps the request so that it is authorized with all users of this connection.
    Command authenticated(Command.ModuleRequest request) {
        List<Caller> callers = hasNoUser() ? List.of() : users().toList();
        return callers.isEmpty() ? request : Command.Authenticated.of(callers, request);
    }

    /// Adds an identity, and returns false if the identities would become too large. Their size is
    /// limited because every write stores all of them in the log.
    boolean add(Identity identity) {
        if (identities.contains(identity)) {
            return true;
        }
        if (sizeBytes + sizeBytes(identity) > BYTES_MAX) {
            return false;
        }
        sizeBytes += sizeBytes(identity);
        var more = new ArrayList<>(identities);
        more.add(identity);
        identities = List.copyOf(more);
        return true;
    }

    /// Returns the approximate number of bytes that the identities and user names add to a log
    /// entry.
    int sizeBytes() {
        return sizeBytes;
    }

    private static int sizeBytes(Identity identity) {
        return identity.scheme().length() + identity.id().length();
    }

    boolean has(String scheme) {
        return identities.stream().anyMatch(identity -> identity.scheme().equals(scheme));
    }

    /// Logs in a user. Earlier logins stay valid, just as ZooKeeper accumulates identities.
    void logIn(Caller caller) {
        String user = Objects.requireNonNull(caller.user());
        if (users.put(user, caller) == null) {
            sizeBytes += user.length() + 3 * Long.BYTES;
        }
    }

    boolean mayRead(String path, List<AclEntry> acl) {
        return isAllowed(acl, AclEntry.READ) && hasRoleToRead(path);
    }

    boolean isAllowed(List<AclEntry> acl, int permission) {
        return AclCheck.isAllowed(acl, permission, identities, member.store().auth());
    }

    /// Returns whether the client acts as some user. Always returns true while authentication is
    /// off.
    boolean isLoggedIn() {
        return isAdmitted(RouteAccess.USER);
    }

    /// Returns whether a login of this connection has ended, or the last user as whom it acted was
    /// deleted since the previous call.
    boolean hasLostUser() {
        var auth = member.store().auth();
        boolean hadUserBefore = hadUser;
        hadUser = !hasNoUser() && users().anyMatch(auth::knows);
        return hasEndedLogin() || (auth.isEnabled() && hadUserBefore && !hadUser);
    }

    boolean isAdmitted(RouteAccess access) {
        return authentication.admits(access, Caller.ANONYMOUS)
                || users().anyMatch(user -> authentication.admits(access, user));
    }

    /// Returns whether the client's roles allow it to read some path below this path.
    boolean hasRoleBelow(String path) {
        var authorizer = member.store().authorizer();
        return users().anyMatch(user -> AclCheck.hasRoleBelow(authorizer, user, path));
    }

    /// Returns whether the client's roles allow it to read the path. Check this before looking up
    /// the node, because a client without the permission must not learn whether the node exists.
    boolean hasRoleToRead(String path) {
        var store = member.store();
        return !store.auth().isEnabled()
                || users().anyMatch(user -> AclCheck.checkRoleToRead(store.authorizer(), user, path) == null);
    }
}
