/// The OpenAPI documents of the served resources.
@NullMarked
package io.althing.feature.kubernetes.openapi;

import org.jspecify.annotations.NullMarked;
