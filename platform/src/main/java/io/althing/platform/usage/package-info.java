/// What each user uses at one member, and the limits on it. The store itself limits stored bytes.
@NullMarked
package io.althing.platform.usage;

import org.jspecify.annotations.NullMarked;
