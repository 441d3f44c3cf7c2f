/// The routes of `/v1/acl`, which manage Consul's tokens, policies and roles.
@NullMarked
package io.althing.protocol.consul.acl;

import org.jspecify.annotations.NullMarked;
