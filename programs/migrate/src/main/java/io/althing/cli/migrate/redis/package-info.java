/// `migrate from redis`: reads a running server or its RDB file, and writes through RESP.
@NullMarked
package io.althing.cli.migrate.redis;

import org.jspecify.annotations.NullMarked;
