/// Encodes and decodes the messages and error codes of Nacos' protocol.
@NullMarked
package io.althing.protocol.nacos.wire;

import org.jspecify.annotations.NullMarked;
