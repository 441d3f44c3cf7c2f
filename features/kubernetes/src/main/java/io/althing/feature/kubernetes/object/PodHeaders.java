package io.althing.feature.kubernetes.object;

/// The HTTP headers with which a node *announces* that a connection to the API comes from a pod.
///
/// The node sends one request with [#ACCOUNT], waits for the status 204, and only then forwards the
/// pod's bytes. The announcement holds until the connection closes. It can only take rights away, so
/// it needs no login.
public final class PodHeaders {
    /// The request header with the user name of the pod's service account, or [#ANY_ACCOUNT].
    public static final String ACCOUNT = "Althing-Pod-Account";

    /// The value of [#ACCOUNT] for a pod that uses the network of its machine. The node cannot tell
    /// such pods apart.
    public static final String ANY_ACCOUNT = "*";

    /// The response header with the hosts at which members serve clients without a login, separated
    /// by commas. It is absent while authentication is on.
    public static final String OPEN_HOSTS = "Althing-Open-Hosts";

    private PodHeaders() {}
}
