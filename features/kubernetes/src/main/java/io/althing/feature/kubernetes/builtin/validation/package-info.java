/// What makes a built-in object invalid, in Kubernetes' words, and which fields have no effect here.
@NullMarked
package io.althing.feature.kubernetes.builtin.validation;

import org.jspecify.annotations.NullMarked;
