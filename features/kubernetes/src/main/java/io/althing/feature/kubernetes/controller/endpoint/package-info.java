/// The controller that maintains the EndpointSlices and Endpoints of Services.
@NullMarked
package io.althing.feature.kubernetes.controller.endpoint;

import org.jspecify.annotations.NullMarked;
