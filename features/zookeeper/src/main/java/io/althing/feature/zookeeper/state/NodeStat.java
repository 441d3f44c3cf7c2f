package io.althing.feature.zookeeper.state;

/// What clients see of a node besides its data. All fields are as in ZooKeeper.
///
/// @param czxid the change that created the node
/// @param mzxid the last change of its data
/// @param ctimeMillis since 1970
/// @param mtimeMillis since 1970
/// @param version changes of the data
/// @param cversion changes of the list of children
/// @param aversion changes of the ACL
/// @param ephemeralOwner the session; 0 if the node is not ephemeral
/// @param pzxid the last change of the list of children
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
