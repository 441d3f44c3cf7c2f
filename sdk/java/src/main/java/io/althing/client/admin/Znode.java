package io.althing.client.admin;

import io.althing.api.v1.ZnodeAcl;
import io.althing.api.v1.ZnodeKind;
import io.althing.api.v1.ZnodeStat;
import io.althing.client.kv.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A node of the tree that ZooKeeper's clients see.
///
/// @param data empty for none, which differs from data without bytes
/// @param ttl of a node of the kind [Kind#TTL]; otherwise zero
public record Znode(String path, Optional<Bytes> data, List<Acl> acl, Kind kind, Duration ttl, Stat stat) {
    public Znode {
        acl = List.copyOf(acl);
    }

    /// How long a node lives.
    public enum Kind {
        PERSISTENT,
        /// Deleted with its session.
        EPHEMERAL,
        /// Deleted some time after its last child.
        CONTAINER,
        /// Deleted once it has no child and did not change for a time.
        TTL
    }

    /// What a group of clients may do with a node.
    ///
    /// @param permissions sum of 1 READ, 2 WRITE, 4 CREATE, 8 DELETE, 16 ADMIN
    public record Acl(int permissions, String scheme, String id) {
        /// All permissions for every client.
        public static final Acl ANYONE = new Acl(31, "world", "anyone");
    }

    /// ZooKeeper's attributes of a node.
    ///
    /// @param czxid the change that created the node
    /// @param mzxid the last change of its data
    /// @param version number of changes of the data
    /// @param cversion number of changes of the list of children
    /// @param aversion number of changes of the ACL
    /// @param ephemeralOwner the session of an ephemeral node, otherwise 0
    /// @param pzxid the last change of the list of children
    public record Stat(
            long czxid,
            long mzxid,
            Instant created,
            Instant modified,
            int version,
            int cversion,
            int aversion,
            long ephemeralOwner,
            int dataLength,
            int childCount,
            long pzxid) {
        /// How many children were ever created: the next number for a sequential node.
        public int createdChildren() {
            return (cversion + childCount) >>> 1;
        }

        static Stat of(ZnodeStat wire) {
            return new Stat(
                    wire.getCzxid(),
                    wire.getMzxid(),
                    Instant.ofEpochMilli(wire.getCtime()),
                    Instant.ofEpochMilli(wire.getMtime()),
                    wire.getVersion(),
                    wire.getCversion(),
                    wire.getAversion(),
                    wire.getEphemeralOwner(),
                    wire.getDataLength(),
                    wire.getNumChildren(),
                    wire.getPzxid());
        }

        private ZnodeStat toWire() {
            return ZnodeStat.newBuilder()
                    .setCzxid(czxid)
                    .setMzxid(mzxid)
                    .setCtime(created.toEpochMilli())
                    .setMtime(modified.toEpochMilli())
                    .setVersion(version)
                    .setCversion(cversion)
                    .setAversion(aversion)
                    .setEphemeralOwner(ephemeralOwner)
                    .setDataLength(dataLength)
                    .setNumChildren(childCount)
                    .setPzxid(pzxid)
                    .build();
        }
    }

    static Znode of(io.althing.api.v1.Znode wire) {
        return new Znode(
                wire.getPath(),
                wire.hasData() ? Optional.of(Bytes.of(wire.getData())) : Optional.empty(),
                wire.getAclList().stream()
                        .map(each -> new Acl(each.getPermissions(), each.getScheme(), each.getId()))
                        .toList(),
                // A kind that this version does not know is shown like a node that stays.
                wire.getKind() == ZnodeKind.UNRECOGNIZED
                        ? Kind.PERSISTENT
                        : Kind.valueOf(wire.getKind().name()),
                Duration.ofMillis(wire.getTtlMillis()),
                Stat.of(wire.getStat()));
    }

    io.althing.api.v1.Znode toWire() {
        io.althing.api.v1.Znode.Builder wire = io.althing.api.v1.Znode.newBuilder()
                .setPath(path)
                .addAllAcl(acl.stream().map(Znode::toWire).toList())
                .setKind(toWire(kind))
                .setTtlMillis(ttl.toMillis())
                .setStat(stat.toWire());
        data.ifPresent(bytes -> wire.setData(bytes.toByteString()));
        return wire.build();
    }

    static ZnodeAcl toWire(Acl acl) {
        return ZnodeAcl.newBuilder()
                .setPermissions(acl.permissions())
                .setScheme(acl.scheme())
                .setId(acl.id())
                .build();
    }

    static ZnodeKind toWire(Kind kind) {
        return ZnodeKind.valueOf(kind.name());
    }
}
