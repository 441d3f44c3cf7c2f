/// Programs that are written for Ray's Java API, run on a cluster.
@NullMarked
package io.althing.compatibility.tasks;

import org.jspecify.annotations.NullMarked;
