io.althing.feature.zookeeper.ZooKeeperFeature
