package io.althing.client.id;

import java.time.Instant;

/// The decoded parts of a Snowflake id.
///
/// @param time when the id was generated, rounded down to the layout's time unit
/// @param worker the number of the worker that generated the id
/// @param sequence the id's number within its time unit, starting at 0
public record SnowflakeId(long value, Instant time, long worker, long sequence) {}
