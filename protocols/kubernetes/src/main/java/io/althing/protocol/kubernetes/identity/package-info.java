/// Who sends a request: tokens, impersonation, and the reviews that tell clients about both.
@NullMarked
package io.althing.protocol.kubernetes.identity;

import org.jspecify.annotations.NullMarked;
