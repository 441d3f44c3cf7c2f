/// Unique ids: time-sorted ones that are made without a cluster, and ones based on numbers that the
/// cluster assigns.
@NullMarked
package io.althing.client.id;

import org.jspecify.annotations.NullMarked;
