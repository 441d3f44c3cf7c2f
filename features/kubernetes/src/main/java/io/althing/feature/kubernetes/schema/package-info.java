/// Loads the OpenAPI schemas of built-in and custom kinds, and decodes, prunes and defaults objects
/// with them.
@NullMarked
package io.althing.feature.kubernetes.schema;

import org.jspecify.annotations.NullMarked;
