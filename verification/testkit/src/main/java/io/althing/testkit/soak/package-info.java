/// The clients' side of `./althing chaos --soak`. It is meant for Althing's own tests, and its API
/// may change.
@NullMarked
package io.althing.testkit.soak;

import org.jspecify.annotations.NullMarked;
