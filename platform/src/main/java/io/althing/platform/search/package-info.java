/// The search over all names, to which each feature contributes its own.
@NullMarked
package io.althing.platform.search;

import org.jspecify.annotations.NullMarked;
