/// Lists all reconcilers, and runs them as one controller of the platform.
@NullMarked
package io.althing.feature.kubernetes.controller.all;

import org.jspecify.annotations.NullMarked;
