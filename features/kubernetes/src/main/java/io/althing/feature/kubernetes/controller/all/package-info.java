/// The list of all reconcilers, and the controller of the platform that runs them.
@NullMarked
package io.althing.feature.kubernetes.controller.all;

import org.jspecify.annotations.NullMarked;
