package io.althing.cli.zookeeper;

import io.althing.client.admin.Znode;
import java.time.Instant;
import java.util.List;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;

/// Converts the ACLs and `Stat` records of ZooKeeper's library to the SDK's types.
final class ZooKeeperRecords {
    private ZooKeeperRecords() {}

    static List<Znode.Acl> acl(List<ACL> entries) {
        return entries.stream()
                .map(each -> new Znode.Acl(
                        each.getPerms(), each.getId().getScheme(), each.getId().getId()))
                .toList();
    }

    static Znode.Stat stat(Stat stat) {
        return new Znode.Stat(
                stat.getCzxid(),
                stat.getMzxid(),
                Instant.ofEpochMilli(stat.getCtime()),
                Instant.ofEpochMilli(stat.getMtime()),
                stat.getVersion(),
                stat.getCversion(),
                stat.getAversion(),
                stat.getEphemeralOwner(),
                stat.getDataLength(),
                stat.getNumChildren(),
                stat.getPzxid());
    }
}
