/// Applies JSON patches, merge patches and strategic merge patches.
@NullMarked
package io.althing.feature.kubernetes.patch;

import org.jspecify.annotations.NullMarked;
