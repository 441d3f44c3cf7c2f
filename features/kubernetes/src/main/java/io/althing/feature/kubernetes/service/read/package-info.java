/// Implements the read operations: get, list, watch and history.
@NullMarked
package io.althing.feature.kubernetes.service.read;

import org.jspecify.annotations.NullMarked;
