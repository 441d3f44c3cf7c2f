/// What all objects of Kubernetes have in common: names, metadata, selectors and errors.
@NullMarked
package io.althing.feature.kubernetes.object;

import org.jspecify.annotations.NullMarked;
