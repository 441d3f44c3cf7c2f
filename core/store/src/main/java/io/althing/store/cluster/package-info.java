/// The immutable values that describe the cluster itself: its members, feature level, alarms and
/// audit records.
@NullMarked
package io.althing.store.cluster;

import org.jspecify.annotations.NullMarked;
