/// Registers members as coordinators in the registries that the cluster serves (Nacos, Consul,
/// ZooKeeper and etcd), so that Seata's clients can find them.
@NullMarked
package io.althing.protocol.seata.discovery;

import org.jspecify.annotations.NullMarked;
