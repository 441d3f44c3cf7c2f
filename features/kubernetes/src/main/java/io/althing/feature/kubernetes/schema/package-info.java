/// The schemas of kinds, in the structural form of OpenAPI.
@NullMarked
package io.althing.feature.kubernetes.schema;

import org.jspecify.annotations.NullMarked;
