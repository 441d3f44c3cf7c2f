/// Copies between the API's messages and Java records, for the SDK and for members. This package is
/// internal, and can change in any version.
@NullMarked
package io.althing.api.mapping;

import org.jspecify.annotations.NullMarked;
