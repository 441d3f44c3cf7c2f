/// Implements the operations of the Kubernetes API, for clients and for controllers.
@NullMarked
package io.althing.feature.kubernetes.service;

import org.jspecify.annotations.NullMarked;
