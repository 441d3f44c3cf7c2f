/// Copies Services and their endpoints to the service registry.
@NullMarked
package io.althing.feature.kubernetes.network;

import org.jspecify.annotations.NullMarked;
