/// The exceptions of the SDK. The type says whether a write may have had an effect.
@NullMarked
package io.althing.client.error;

import org.jspecify.annotations.NullMarked;
