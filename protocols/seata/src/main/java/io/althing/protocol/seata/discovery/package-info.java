/// How Seata's clients find the members in the registries that the cluster serves.
@NullMarked
package io.althing.protocol.seata.discovery;

import org.jspecify.annotations.NullMarked;
