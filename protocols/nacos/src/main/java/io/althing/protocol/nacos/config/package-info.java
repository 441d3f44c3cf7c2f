/// Lets Nacos' clients read, publish and listen to configuration files.
@NullMarked
package io.althing.protocol.nacos.config;

import org.jspecify.annotations.NullMarked;
