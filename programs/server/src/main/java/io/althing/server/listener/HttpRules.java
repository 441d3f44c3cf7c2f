package io.althing.server.listener;

import io.althing.platform.endpoint.BrowserRules;
import io.netty.handler.codec.http.HttpRequest;
import java.net.SocketAddress;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Refuses, on every HTTP port, the requests that one program sends as another tells it to: a browser for a web page,
/// or a member or agent for the user who has registered a health check or begun a transaction. The latter pass the
/// firewall of a port, and would act as its user for anonymous clients.
record HttpRules(BrowserRules browsers, BooleanSupplier isAuthOn) {
    /// Health checks and calls to participants have one of these, whatever their users choose.
    private static final List<String> ON_BEHALF_HEADERS = List.of("X-Althing-Health-Check", "Althing-Transaction");

    /// The pages about the health of a member, which need no user.
    private static final Pattern PROBES =
            Pattern.compile("/(health|version|v1/status/(leader|peers)|(livez|readyz)(/\\w+)?)(\\?.*)?");

    /// Returns why a request is refused; null if it is not. See [BrowserRules#check].
    BrowserRules.@Nullable Denial check(HttpRequest request, SocketAddress listening, boolean isEncrypted) {
        if (ON_BEHALF_HEADERS.stream().anyMatch(request.headers()::contains)
                && isAuthOn.getAsBoolean()
                && !PROBES.matcher(request.uri()).matches()) {
            return new BrowserRules.Denial(
                    403, "authentication is on: health checks and transactions may call only pages such as /health\n");
        }
        return browsers.check(request.method().name(), request.headers()::get, listening, isEncrypted);
    }
}
