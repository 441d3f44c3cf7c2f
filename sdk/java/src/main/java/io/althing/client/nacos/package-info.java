/// Reads and writes the ZIP archives in which Nacos exports configuration.
@NullMarked
package io.althing.client.nacos;

import org.jspecify.annotations.NullMarked;
