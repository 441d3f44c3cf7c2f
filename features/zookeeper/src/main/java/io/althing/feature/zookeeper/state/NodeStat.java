package io.althing.feature.zookeeper.state;

/// The metadata of a node. All fields have the same meaning as in ZooKeeper's `Stat`.
///
/// @param czxid the zxid of the change that created the node
/// @param mzxid the zxid of the last change of its data
/// @param ctimeMillis the time of creation, in milliseconds since 1970
/// @param mtimeMillis the time of the last change of its data, in milliseconds since 1970
/// @param version the number of changes of the data
/// @param cversion the number of changes of the list of children
/// @param aversion the number of changes of the ACL
/// @param ephemeralOwner the id of the session that owns the node; 0 if the node is not ephemeral
/// @param pzxid the zxid of the last change of the list of children
public record NodeStat(
        long czxid,
        long mzxid,
        long ctimeMillis,
        long mtimeMillis,
        int version,
        int cversion,
        int aversion,
        long ephemeralOwner,
        int dataLength,
        int childCount,
        long pzxid) {}
