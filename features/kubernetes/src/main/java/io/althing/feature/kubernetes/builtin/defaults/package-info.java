/// The defaults that Kubernetes has only in its code, and not in its published schemas.
@NullMarked
package io.althing.feature.kubernetes.builtin.defaults;

import org.jspecify.annotations.NullMarked;
