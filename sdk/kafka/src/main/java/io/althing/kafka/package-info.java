/// Copies topics between this cluster and Kafka.
@NullMarked
package io.althing.kafka;

import org.jspecify.annotations.NullMarked;
