/// The objects of the Kubernetes API, their rules, and their controllers.
@NullMarked
package io.althing.feature.kubernetes;

import org.jspecify.annotations.NullMarked;
