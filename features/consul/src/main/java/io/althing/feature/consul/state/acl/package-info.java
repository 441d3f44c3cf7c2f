/// Stores Consul's ACL policies, roles and tokens, and translates them into users and roles of the
/// cluster.
@NullMarked
package io.althing.feature.consul.state.acl;

import org.jspecify.annotations.NullMarked;
