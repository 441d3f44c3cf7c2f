package io.althing.protocol.zookeeper.connection;

import io.althing.node.Member;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.zookeeper.AclCheck;
import io.althing.zookeeper.AclEntry;
import io.althing.zookeeper.Identity;
import io.netty.handler.ssl.SslHandler;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// Who the client of a connection is: its identities for the ACLs of nodes, and its user of the
/// cluster. Both must allow a request.
final class Credentials {
    private static final int BYTES_MAX = 8 << 10;

    private final Member member;
    private List<Identity> identities;
    private int sizeBytes;
    private Caller caller;

    private Credentials(Member member, List<Identity> identities, Caller caller) {
        this.member = member;
        this.identities = identities;
        this.sizeBytes = identities.stream().mapToInt(Credentials::sizeBytes).sum();
        this.caller = caller;
    }

    /// @param address IP address of the client
    /// @param caller the user of its certificate, if certificates are logins
    /// @param tls null for a connection that is not encrypted
    static Credentials of(Member member, String address, Caller caller, @Nullable SslHandler tls) {
        var credentials = new Credentials(member, List.of(new Identity("ip", address)), caller);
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

    Caller caller() {
        return caller;
    }

    /// Returns whether there was space for it: every write carries all identities into the log.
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

    /// About how many bytes the identities take in a log entry.
    int sizeBytes() {
        return sizeBytes;
    }

    private static int sizeBytes(Identity identity) {
        return identity.scheme().length() + identity.id().length();
    }

    boolean has(String scheme) {
        return identities.stream().anyMatch(identity -> identity.scheme().equals(scheme));
    }

    void logIn(Caller as) {
        caller = as;
    }

    boolean mayRead(String path, List<AclEntry> acl) {
        return isAllowed(acl, AclEntry.READ) && hasRoleToRead(path);
    }

    boolean isAllowed(List<AclEntry> acl, int permission) {
        return AclCheck.isAllowed(acl, permission, identities);
    }

    /// True for all clients while authentication is off.
    boolean isLoggedIn() {
        var store = member.store();
        return !store.auth().isEnabled() || store.authorizer().checkAuthenticated(caller) == null;
    }

    /// The permission for a node is that for the key with the same name. To be checked before the
    /// node is looked up: a client without it must not learn whether the node exists.
    boolean hasRoleToRead(String path) {
        var store = member.store();
        return !store.auth().isEnabled()
                || store.authorizer().checkRead(caller, KeyRange.single(Bytes.utf8(path))) == null;
    }
}
