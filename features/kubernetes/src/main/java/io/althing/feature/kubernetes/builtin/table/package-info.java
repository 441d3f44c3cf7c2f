/// The columns of `kubectl get` for the built-in kinds.
@NullMarked
package io.althing.feature.kubernetes.builtin.table;

import org.jspecify.annotations.NullMarked;
