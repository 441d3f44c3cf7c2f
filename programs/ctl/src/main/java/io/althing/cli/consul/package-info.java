/// The `consul` commands, which read and write the key-value store that Consul clients see.
@NullMarked
package io.althing.cli.consul;

import org.jspecify.annotations.NullMarked;
