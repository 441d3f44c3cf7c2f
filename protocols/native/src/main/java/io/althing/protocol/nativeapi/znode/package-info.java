/// What every member does for ZooKeeper's tree without a request of a client.
@NullMarked
package io.althing.protocol.nativeapi.znode;

import org.jspecify.annotations.NullMarked;
