/// Services, their instances, the nodes that run them, and their health checks. One record serves the
/// clients of all protocols: Consul's, DNS, and the SDK.
@NullMarked
package io.althing.feature.registry.state;

import org.jspecify.annotations.NullMarked;
