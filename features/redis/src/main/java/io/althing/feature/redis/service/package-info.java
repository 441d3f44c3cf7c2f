/// The background work for Redis' keys, and their part of the native API.
@NullMarked
package io.althing.feature.redis.service;

import org.jspecify.annotations.NullMarked;
