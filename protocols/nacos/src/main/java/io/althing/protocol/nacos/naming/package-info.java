/// Lets Nacos' clients register, look up and subscribe to services in the registry.
@NullMarked
package io.althing.protocol.nacos.naming;

import org.jspecify.annotations.NullMarked;
