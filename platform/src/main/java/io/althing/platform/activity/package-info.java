/// Tracks a member's most requested ("hot") keys and its slow requests, in bounded memory, for
/// operators to inspect.
@NullMarked
package io.althing.platform.activity;

import org.jspecify.annotations.NullMarked;
