/// The console's search over the names of all objects. Each feature contributes its names through a
/// `NameSource`.
@NullMarked
package io.althing.platform.search;

import org.jspecify.annotations.NullMarked;
