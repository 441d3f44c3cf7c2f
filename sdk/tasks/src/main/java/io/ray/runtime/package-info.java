/// Contains the runtime factory, which must be in this package because Ray's API loads it by name.
@NullMarked
package io.ray.runtime;

import org.jspecify.annotations.NullMarked;
