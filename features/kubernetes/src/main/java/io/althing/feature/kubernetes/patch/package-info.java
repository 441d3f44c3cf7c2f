/// JSON patch, merge patch and strategic merge patch.
@NullMarked
package io.althing.feature.kubernetes.patch;

import org.jspecify.annotations.NullMarked;
