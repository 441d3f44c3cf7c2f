/// Limits what a request may grow to when it is decompressed or parsed.
@NullMarked
package io.althing.platform.expansion;

import org.jspecify.annotations.NullMarked;
