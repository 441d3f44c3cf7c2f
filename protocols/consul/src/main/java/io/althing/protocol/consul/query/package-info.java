/// The routes of `/v1/query` for prepared queries, which are stored searches for service instances.
@NullMarked
package io.althing.protocol.consul.query;

import org.jspecify.annotations.NullMarked;
