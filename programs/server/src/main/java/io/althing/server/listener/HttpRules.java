package io.althing.server.listener;

import io.althing.platform.endpoint.BrowserRules;
import io.netty.handler.codec.http.HttpRequest;
import java.net.SocketAddress;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Protects every HTTP port against forged requests, which one program sends on behalf of another
/// party. There are two kinds:
///
/// - A browser sends requests for a web page.
/// - A member or an agent sends requests for a user who has registered a health check or started a
///   transaction. These requests come from inside the firewall, and would get the permissions that
///   the port grants to anonymous clients.
record HttpRules(BrowserRules browsers, BooleanSupplier isAuthOn) {
    /// Every health check and every call to a transaction's participant carries one of these
    /// headers. Users cannot remove them.
    private static final List<String> ON_BEHALF_HEADERS = List.of("X-Althing-Health-Check", "Althing-Transaction");

    /// Matches the paths that report a member's health and need no login. Health checks may always
    /// call them.
    private static final Pattern PROBES =
            Pattern.compile("/(health|version|v1/status/(leader|peers)|(livez|readyz)(/\\w+)?)(\\?.*)?");

    /// Returns why the request is rejected, or null if it is allowed. See [BrowserRules#check].
    BrowserRules.@Nullable Denial check(HttpRequest request, SocketAddress listening, boolean isEncrypted) {
        if (ON_BEHALF_HEADERS.stream().anyMatch(request.headers()::contains)
                && isAuthOn.getAsBoolean()
                && !PROBES.matcher(request.uri()).matches()) {
            return new BrowserRules.Denial(
                    403, "authentication is on: health checks and transactions may call only pages such as /health\n");
        }
        BrowserRules rules = browsers.guardsNetworks() && isAuthOn.getAsBoolean() ? browsers.withLogins() : browsers;
        return rules.check(request.method().name(), request.headers()::get, listening, isEncrypted);
    }
}
