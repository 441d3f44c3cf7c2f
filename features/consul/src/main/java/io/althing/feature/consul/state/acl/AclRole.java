package io.althing.feature.consul.state.acl;

import java.util.UUID;

/// A Consul ACL role: a named set of policies and identities.
public record AclRole(UUID id, String name, String description, AclLinks links) {}
