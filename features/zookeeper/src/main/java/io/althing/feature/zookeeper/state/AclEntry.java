package io.althing.feature.zookeeper.state;

/// What a group of clients may do with a node.
///
/// @param permissions sum of the constants here
/// @param scheme an [Identity#scheme], `world`, or `auth` for the identities of the creator
/// @param id which clients: `anyone` for `world`, an address or a network for `ip`
public record AclEntry(int permissions, String scheme, String id) {
    public static final int READ = 1;
    public static final int WRITE = 2;
    public static final int CREATE = 4;
    public static final int DELETE = 8;
    public static final int ADMIN = 16;
    public static final int ALL = 31;

    public static final AclEntry ANYONE = new AclEntry(ALL, "world", "anyone");
}
