/// Althing's own gRPC and JSON API, as a built-in protocol. It starts all features and serves their
/// services. It adds the services that belong to no feature: members, activity, limits, search and
/// the audit log.
@NullMarked
package io.althing.platform.nativeapi;

import org.jspecify.annotations.NullMarked;
