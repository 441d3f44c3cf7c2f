package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.AclCheck;
import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.Identity;
import io.althing.node.Member;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.permission.RouteAccess;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.data.Limit;
import io.netty.handler.ssl.SslHandler;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    private List<String> existingUsers = List.of();

    /// The users that have logged in, in the order of their logins, each with the id of the token
    /// that was its password, or 0.
    private final Map<String, Long> users = new LinkedHashMap<>();

    private Credentials(Member member, ClientAuthentication authentication, List<Identity> identities, Caller caller) {
        this.authentication = authentication;
        this.member = member;
        this.identities = identities;
        this.sizeBytes = identities.stream().mapToInt(Credentials::sizeBytes).sum();
        if (caller.user() != null && !caller.isAnonymous()) {
            logIn(caller.user());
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
    /// is one. A login therefore only adds permissions.
    private Stream<String> users() {
        return Stream.concat(
                users.keySet().stream().filter(user -> !hasLostToken(user)),
                Stream.ofNullable(authentication.anonymous().user()));
    }

    private boolean hasNoUser() {
        return users.isEmpty() && authentication.anonymous().user() == null;
    }

    /// Returns the user whose limits apply to this connection: the first user that logged in, or
    /// else the user for anonymous clients.
    Caller chargedCaller() {
        return users.isEmpty()
                ? authentication.anonymous()
                : Caller.of(users.keySet().iterator().next());
    }

    /// Wraps the request so that it is authorized with all users of this connection.
    Command authenticated(Command.ModuleRequest request) {
        var names = hasNoUser() ? List.<String>of() : users().toList();
        return names.isEmpty()
                ? request
                : new Command.Authenticated(names.getFirst(), names.subList(1, names.size()), request);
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
    void logIn(String user) {
        logIn(user, 0);
    }

    /// Logs in a user for as long as it has the token with this id; 0 is for no token.
    void logIn(String user, long token) {
        if (users.put(user, token) == null) {
            sizeBytes += user.length();
            existingUsers = Stream.concat(
                            existingUsers.stream(),
                            Stream.of(user).filter(name -> member.store().auth().user(name) != null))
                    .toList();
        }
    }

    boolean mayRead(String path, List<AclEntry> acl) {
        return isAllowed(acl, AclEntry.READ) && hasRoleToRead(path);
    }

    boolean isAllowed(List<AclEntry> acl, int permission) {
        return AclCheck.isAllowed(acl, permission, identities);
    }

    /// Returns whether the client acts as some user. Always returns true while authentication is
    /// off.
    boolean isLoggedIn() {
        return isAdmitted(RouteAccess.USER);
    }

    /// Returns whether a user of this connection was deleted since the last call, or has lost the
    /// token with which it has logged in.
    boolean hasLostUser() {
        if (existingUsers.isEmpty() && hasNoUser()) {
            return false;
        }
        var auth = member.store().auth();
        var before = existingUsers;
        existingUsers = users().filter(user -> auth.user(user) != null).toList();
        // A client with a login does not depend on the user for anonymous clients.
        return (auth.isEnabled()
                        && before.stream()
                                .anyMatch(user -> auth.user(user) == null
                                        && (users.containsKey(user) || existingUsers.isEmpty())))
                || users.keySet().stream().anyMatch(this::hasLostToken);
    }

    private boolean hasLostToken(String user) {
        long token = users.getOrDefault(user, 0L);
        return token != 0 && !member.store().auth().knows(Caller.of(user, token));
    }

    boolean isAdmitted(RouteAccess access) {
        return authentication.admits(access, Caller.ANONYMOUS)
                || users().anyMatch(user -> authentication.admits(access, Caller.of(user)));
    }

    /// Returns whether the client's roles allow it to read some path below this path.
    boolean hasRoleBelow(String path) {
        var authorizer = member.store().authorizer();
        return users().anyMatch(user -> AclCheck.hasRoleBelow(authorizer, Caller.of(user), path));
    }

    /// Returns whether the client's roles allow it to read the path. Check this before looking up
    /// the node, because a client without the permission must not learn whether the node exists.
    boolean hasRoleToRead(String path) {
        var store = member.store();
        return !store.auth().isEnabled()
                || users().anyMatch(
                                user -> AclCheck.checkRoleToRead(store.authorizer(), Caller.of(user), path) == null);
    }
}
