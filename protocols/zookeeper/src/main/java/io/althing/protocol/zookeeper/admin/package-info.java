/// Answers ZooKeeper's commands for operators: the four-letter words such as `ruok`, and the HTTP
/// commands of its admin server.
@NullMarked
package io.althing.protocol.zookeeper.admin;

import org.jspecify.annotations.NullMarked;
