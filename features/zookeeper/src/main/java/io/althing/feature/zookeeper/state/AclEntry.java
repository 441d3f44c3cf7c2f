package io.althing.feature.zookeeper.state;

import io.althing.platform.encoding.Since;
/// One entry of a node's ACL. It grants permissions on the node to a group of clients.
///
/// @param permissions a bit mask of [#READ], [#WRITE], [#CREATE], [#DELETE] and [#ADMIN]
/// @param scheme an [Identity#scheme], or `world` for all clients, or `auth` for the identities of
///     the client that sets the ACL
/// @param id the clients within the scheme, such as `anyone` for `world`, or an address or a
///     network for `ip`
/// @param stamp tells the user that `id` names apart from deleted users of that name; see
///     [io.althing.store.auth.DeletedNames]

public record AclEntry(
        int permissions, String scheme, String id, @Since(2) long stamp) {
    public static final int READ = 1;
    public static final int WRITE = 2;
    public static final int CREATE = 4;
    public static final int DELETE = 8;
    public static final int ADMIN = 16;
    public static final int ALL = 31;

    public static final AclEntry ANYONE = new AclEntry(ALL, "world", "anyone");

    public AclEntry(int permissions, String scheme, String id) {
        this(permissions, scheme, id, 0);
    }
}
