/// The master keys that encrypt the data keys of features, and where members get them.
@NullMarked
package io.althing.platform.secret;

import org.jspecify.annotations.NullMarked;
