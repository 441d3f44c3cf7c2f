/// The one class that Ray's API loads by name.
@NullMarked
package io.ray.runtime;

import org.jspecify.annotations.NullMarked;
