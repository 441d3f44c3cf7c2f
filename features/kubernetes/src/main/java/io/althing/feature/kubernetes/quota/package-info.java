/// ResourceQuotas. A write first reserves its amounts in each quota of its namespace, with a conditional
/// write of that quota. So concurrent writes through different members cannot exceed a quota together.
/// The leader's controller replaces the reservations with what the stored objects really use.
@NullMarked
package io.althing.feature.kubernetes.quota;

import org.jspecify.annotations.NullMarked;
