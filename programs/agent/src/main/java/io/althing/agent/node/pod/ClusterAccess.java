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
    /// The folder of a claim.
    sealed interface ClaimedFolder {
        /// A folder that the node has created for this claim only.
        record Provisioned(Path path) implements ClaimedFolder {}

        /// A path that a PersistentVolume names. Only [HostAccess] may resolve it.
        ///
        /// @param source a `hostPath` source
        record OfHost(String volume, JsonNode source) implements ClaimedFolder {}
    }

    /// Makes sure that [#belongsToTeam] knows a namespace. It may block.
    void learnTeamOf(String namespace) throws IOException;

    boolean belongsToTeam(String namespace);

    /// Restricts the connections of a pod until [#release]. Call it before a container starts.
    void confine(JsonNode pod, InetAddress address) throws IOException;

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

    /// Returns the folder of a bound claim, and creates a provisioned folder if it is new.
    ///
    /// @param group the gid that needs access to the folder; null if only the agent does
    ClaimedFolder folderOf(String namespace, String claim, @Nullable Integer group) throws IOException;
}
