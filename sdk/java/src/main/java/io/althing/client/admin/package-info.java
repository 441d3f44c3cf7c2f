/// Administration of a cluster: users and roles, members, maintenance, the audit log, and the locks
/// of all clients.
@NullMarked
package io.althing.client.admin;

import org.jspecify.annotations.NullMarked;
