package io.althing.feature.zookeeper.state;

/// Why a request is refused, with ZooKeeper's error codes.
public enum ZooKeeperError {
    /// In a transaction: an operation before this one succeeded, or one after it, and another failed.
    OK(0),
    /// A defect of the server; nothing has changed.
    SYSTEM_ERROR(-1),
    /// In a transaction: an operation before this one failed.
    RUNTIME_INCONSISTENCY(-2),
    UNIMPLEMENTED(-6),
    BAD_ARGUMENTS(-8),
    NO_NODE(-101),
    NO_AUTH(-102),
    BAD_VERSION(-103),
    NO_CHILDREN_FOR_EPHEMERALS(-108),
    NODE_EXISTS(-110),
    NOT_EMPTY(-111),
    SESSION_EXPIRED(-112),
    INVALID_ACL(-114),
    SESSION_MOVED(-118),
    QUOTA_EXCEEDED(-125),
    /// The request was not executed, and can be repeated.
    THROTTLED(-127);

    private final int code;

    ZooKeeperError(int code) {
        this.code = code;
    }

    /// The number in responses.
    public int code() {
        return code;
    }
}
