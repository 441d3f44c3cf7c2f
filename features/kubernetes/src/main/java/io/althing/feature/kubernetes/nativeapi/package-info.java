/// What the console and `ctl` see of the objects.
@NullMarked
package io.althing.feature.kubernetes.nativeapi;

import org.jspecify.annotations.NullMarked;
