/// The Java interface to Kubernetes objects (get, list, watch, create, update, patch and delete),
/// which protocols and controllers call.
@NullMarked
package io.althing.feature.kubernetes.api;

import org.jspecify.annotations.NullMarked;
