/// Serves versions 1 to 3 of Nacos' HTTP API.
@NullMarked
package io.althing.protocol.nacos.http;

import org.jspecify.annotations.NullMarked;
