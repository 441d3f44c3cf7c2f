/// The native API: it starts all features, serves their services, and adds those of the cluster
/// itself, which are members, activity and the audit log.
@NullMarked
package io.althing.platform.nativeapi;

import org.jspecify.annotations.NullMarked;
