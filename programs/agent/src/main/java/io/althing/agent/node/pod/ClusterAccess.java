package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// What a node provides so that its pods can use the cluster: names, the API, and claimed folders.
/// Implementations must be thread-safe.
public interface ClusterAccess {
    /// Returns why pods cannot get a [PrivateView] on this node, or the empty string if they can.
    String obstacleToViews();

    /// Returns the file that a pod sees as `/etc/hosts`. It is kept up to date until [#release].
    Path hostsOf(JsonNode pod, InetAddress address) throws IOException;

    void release(JsonNode pod);

    /// Returns the address at which pods reach the API.
    InetSocketAddress apiAddress();

    /// Returns the certificate of [#apiAddress] in PEM format.
    String apiCertificate();

    /// Requests a token of the pod's service account, which is valid only while the pod exists.
    ///
    /// @param audience empty for the API
    String token(JsonNode pod, String audience, long lifeSeconds) throws IOException;

    /// Returns the folder of a bound claim, and creates it if it is new.
    ///
    /// @param group the gid that needs access to the folder; null if only the agent does
    Path folderOf(String namespace, String claim, @Nullable Integer group) throws IOException;
}
