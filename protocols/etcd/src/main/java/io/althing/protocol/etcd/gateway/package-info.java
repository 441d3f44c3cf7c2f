/// The routes and messages of etcd's JSON gateway.
@NullMarked
package io.althing.protocol.etcd.gateway;

import org.jspecify.annotations.NullMarked;
