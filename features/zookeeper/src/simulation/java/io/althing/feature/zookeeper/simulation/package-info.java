/// Simulated clients of ZooKeeper's tree, and the model that their responses are checked against.
@NullMarked
package io.althing.feature.zookeeper.simulation;

import org.jspecify.annotations.NullMarked;
