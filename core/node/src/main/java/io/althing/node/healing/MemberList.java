package io.althing.node.healing;

import io.althing.node.transport.ClusterInfo;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The operator's list of the members that a cluster should have, and the means to query them.
public interface MemberList {
    /// Returns one peer URL for each member. The list is not empty, and can change at any time.
    List<String> read() throws IOException;

    /// Queries the processes at some peer URLs. With TLS, only a process that has a certificate for
    /// the URL's host can respond.
    ///
    /// @param reply receives the responses by URL, without the URLs that did not respond in time
    void query(List<String> urls, Consumer<Map<String, ClusterInfo>> reply);
}
