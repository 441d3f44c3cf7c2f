/// The entry point of the feature `zookeeper`.
@NullMarked
package io.althing.feature.zookeeper;

import org.jspecify.annotations.NullMarked;
