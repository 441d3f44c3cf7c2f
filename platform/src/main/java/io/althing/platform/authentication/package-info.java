/// Identifies callers by password, token or client certificate, and slows down repeated failed
/// logins. Protocols without gRPC start at `ClientAuthentication`, or at `TokenCallers` for HTTP.
/// gRPC services get the caller from `AuthenticationInterceptor`.
@NullMarked
package io.althing.platform.authentication;

import org.jspecify.annotations.NullMarked;
