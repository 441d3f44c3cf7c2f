/// The Common Expression Language with the libraries of Kubernetes, on JSON trees and within
/// counted steps.
@NullMarked
package io.althing.feature.kubernetes.cel;

import org.jspecify.annotations.NullMarked;
