/// Validates built-in objects, with the same error messages as Kubernetes, and warns about fields
/// that have no effect in Althing.
@NullMarked
package io.althing.feature.kubernetes.builtin.validation;

import org.jspecify.annotations.NullMarked;
