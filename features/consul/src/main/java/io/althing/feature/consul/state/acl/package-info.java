/// Consul's policies, roles and tokens, and the users and roles of the cluster that they stand
/// for.
@NullMarked
package io.althing.feature.consul.state.acl;

import org.jspecify.annotations.NullMarked;
