apiVersion: v2
name: althing
description: A replicated coordination platform for clients of etcd, ZooKeeper, Consul, DNS, Nacos, Apollo, Seata, Redis and RocketMQ
type: application
version: 1.2.0
appVersion: 1.2.0
