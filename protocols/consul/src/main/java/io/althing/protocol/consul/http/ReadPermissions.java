package io.althing.protocol.consul.http;

import io.althing.platform.read.ReadPermission;
import io.althing.store.auth.Caller;
import io.althing.store.command.Authorizer;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;

/// What one caller may see of a result. Used by one thread.
public final class ReadPermissions {
    /// For a read that any client may ask for, because it leaves out or refuses what [#allows] does not.
    static final ReadPermission FILTERED = (_, _) -> null;

    private final Authorizer authorizer;
    private final Caller caller;
    private boolean hasDenied;

    ReadPermissions(Authorizer authorizer, Caller caller) {
        this.authorizer = authorizer;
        this.caller = caller;
    }

    /// @param name the key whose permission is needed
    public boolean allows(Bytes name) {
        boolean isAllowed = authorizer.checkRead(caller, KeyRange.single(name)) == null;
        hasDenied |= !isAllowed;
        return isAllowed;
    }

    /// Whether the caller may read some name that begins with this one.
    public boolean allowsPartOf(Bytes prefix) {
        return authorizer.checkReadPartOf(caller, KeyRange.prefix(prefix)) == null;
    }

    /// The response, with a header if something was left out of it.
    public ApiResponse mark(ApiResponse response) {
        return hasDenied ? response.with("X-Consul-Results-Filtered-By-ACLs", "true") : response;
    }
}
