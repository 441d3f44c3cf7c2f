/// Reads the bodies of requests, in JSON, YAML or protobuf, within limits.
@NullMarked
package io.althing.feature.kubernetes.body;

import org.jspecify.annotations.NullMarked;
