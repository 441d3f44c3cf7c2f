/// The native API for Redis keys, with which operators list the locks of Redis clients.
@NullMarked
package io.althing.feature.redis.service;

import org.jspecify.annotations.NullMarked;
