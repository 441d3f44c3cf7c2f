package io.althing.protocol.zookeeper.wire;

/// The ZooKeeper error codes that the protocol layer produces itself. The state machine's codes are
/// in `ZooKeeperError`.
public final class ErrorCode {
    public static final int OK = 0;
    public static final int MARSHALLING_ERROR = -5;
    public static final int AUTH_FAILED = -115;
    public static final int NOT_READ_ONLY = -119;
    public static final int NO_WATCHER = -121;
    public static final int RECONFIG_DISABLED = -123;

    private ErrorCode() {}
}
