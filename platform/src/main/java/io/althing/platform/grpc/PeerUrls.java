package io.althing.platform.grpc;

import io.althing.node.environment.Peer;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import java.util.List;
import java.util.regex.Pattern;

/// Validates peer URLs, at which the members reach each other.
public final class PeerUrls {
    private static final Pattern HOST_AND_PORT = Pattern.compile("https?://[^/?#@]+:\\d+|unixs?://.+");

    private PeerUrls() {}

    /// Validates the URLs, and returns them sorted.
    ///
    /// @throws RequestException if the list is empty, or a URL is invalid
    public static List<String> validated(List<String> given) {
        for (String url : given) {
            if (!HOST_AND_PORT.matcher(url).matches() || !isAddress(url)) {
                throw RequestErrors.badMemberUrls();
            }
        }
        if (given.isEmpty()) {
            throw RequestErrors.badMemberUrls();
        }
        return given.stream().sorted().toList();
    }

    private static boolean isAddress(String url) {
        try {
            Peer.Endpoint.of(url);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
