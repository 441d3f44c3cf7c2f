/// Implements server-side apply, and maintains `metadata.managedFields`, which records the manager
/// that owns each field.
@NullMarked
package io.althing.feature.kubernetes.apply;

import org.jspecify.annotations.NullMarked;
