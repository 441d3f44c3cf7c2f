/// The basic types for all Kubernetes objects: names, metadata, selectors and errors.
@NullMarked
package io.althing.feature.kubernetes.object;

import org.jspecify.annotations.NullMarked;
