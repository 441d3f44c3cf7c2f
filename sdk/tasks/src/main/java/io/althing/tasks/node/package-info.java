/// The node: it starts workers, leases them to callers, hosts actors and keeps large objects.
@NullMarked
package io.althing.tasks.node;

import org.jspecify.annotations.NullMarked;
