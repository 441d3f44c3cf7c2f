/// Walks over an object along its schema, for rules that belong to a definition such as a container.
@NullMarked
package io.althing.feature.kubernetes.builtin.field;

import org.jspecify.annotations.NullMarked;
