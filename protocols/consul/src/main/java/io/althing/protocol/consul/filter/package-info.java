/// Parses and evaluates Consul's filter expressions, such as `?filter=Meta.env == production and v1
/// in Tags`.
@NullMarked
package io.althing.protocol.consul.filter;

import org.jspecify.annotations.NullMarked;
