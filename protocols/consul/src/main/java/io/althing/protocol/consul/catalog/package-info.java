/// The routes of `/v1/catalog`, which list and register the nodes and services of the whole
/// cluster.
@NullMarked
package io.althing.protocol.consul.catalog;

import org.jspecify.annotations.NullMarked;
