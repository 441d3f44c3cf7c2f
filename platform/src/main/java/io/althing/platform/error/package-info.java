/// The error with which features and protocols fail a request. It belongs to no wire format: each
/// protocol translates it into its own errors.
@NullMarked
package io.althing.platform.error;

import org.jspecify.annotations.NullMarked;
