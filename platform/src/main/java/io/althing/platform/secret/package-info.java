/// Master keys for envelope encryption. Features encrypt secrets with data keys, and a master key
/// encrypts the data keys. Master keys are never stored in the cluster: each member gets them from
/// a `KeyProvider`.
@NullMarked
package io.althing.platform.secret;

import org.jspecify.annotations.NullMarked;
