package io.althing.protocol.consul.http;

import io.althing.platform.read.ReadPermission;
import io.althing.store.auth.Caller;
import io.althing.store.command.Authorizer;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.stream.Stream;

/// Checks which parts of a result one caller may read, and remembers whether anything was denied.
/// Not thread-safe.
public final class ReadPermissions {
    /// A permission that admits every client. It is for reads that check each part of their result
    /// with [#allows].
    static final ReadPermission FILTERED = (_, _) -> null;

    private final Authorizer authorizer;
    private final Caller caller;
    private boolean hasDenied;

    ReadPermissions(Authorizer authorizer, Caller caller) {
        this.authorizer = authorizer;
        this.caller = caller;
    }

    /// Returns whether the caller may read a name, and records a denial for [#mark].
    ///
    /// @param name the key whose permission is needed
    public boolean allows(Bytes name) {
        boolean isAllowed = authorizer.checkRead(caller, KeyRange.single(name)) == null;
        hasDenied |= !isAllowed;
        return isAllowed;
    }

    public boolean isInTeam() {
        return authorizer.isInTeam(caller);
    }

    /// Returns whether the caller may see the revision of a list, which shows when any of its items
    /// changes. In a cluster with teams, it must be in no team, and be allowed to read all the items.
    ///
    /// @param prefixes the beginnings of the names in the list
    public boolean seesRevisionOf(String... prefixes) {
        return !authorizer.separatesTeams()
                || !isInTeam() && Stream.of(prefixes).map(Bytes::utf8).allMatch(this::allowsAllOf);
    }

    public boolean separatesTeams() {
        return authorizer.separatesTeams();
    }

    /// Returns whether a name must look as if it did not exist. That holds for a user of a team who
    /// may neither read nor write it.
    public boolean hides(Bytes name) {
        return isInTeam() && !allows(name) && authorizer.checkWrite(caller, KeyRange.single(name)) != null;
    }

    /// Returns whether the caller may read all names with this prefix.
    public boolean allowsAllOf(Bytes prefix) {
        return authorizer.checkRead(caller, KeyRange.prefix(prefix)) == null;
    }

    /// Returns whether the caller may read at least one name with this prefix.
    public boolean allowsPartOf(Bytes prefix) {
        return authorizer.checkReadPartOf(caller, KeyRange.prefix(prefix)) == null;
    }

    /// Returns the response, with the header `X-Consul-Results-Filtered-By-ACLs` added if [#allows]
    /// has denied anything. A cluster with teams never sends it, because it would show that a team
    /// has data.
    public ApiResponse mark(ApiResponse response) {
        return hasDenied && !separatesTeams() ? response.with("X-Consul-Results-Filtered-By-ACLs", "true") : response;
    }
}
