package io.althing.client.id;

import java.time.Instant;

/// The parts of a Snowflake id.
///
/// @param time when it was made, to the precision of the layout
/// @param worker number of the worker that made it
/// @param sequence its number within the unit of time, from 0 on
public record SnowflakeId(long value, Instant time, long worker, long sequence) {}
