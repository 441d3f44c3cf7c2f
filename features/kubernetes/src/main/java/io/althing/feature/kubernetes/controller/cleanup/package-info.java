/// The life of namespaces, and the deletion of objects whose owners are gone.
@NullMarked
package io.althing.feature.kubernetes.controller.cleanup;

import org.jspecify.annotations.NullMarked;
