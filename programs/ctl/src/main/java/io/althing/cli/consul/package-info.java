/// The command `consul`: the keys that Consul's clients see.
@NullMarked
package io.althing.cli.consul;

import org.jspecify.annotations.NullMarked;
