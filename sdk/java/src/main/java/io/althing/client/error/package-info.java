/// The exceptions of the SDK. The type of an exception tells whether a failed write may have taken
/// effect; see [AlthingException].
@NullMarked
package io.althing.client.error;

import org.jspecify.annotations.NullMarked;
