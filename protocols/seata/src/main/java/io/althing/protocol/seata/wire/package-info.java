/// Encodes and decodes the frames and messages of Seata's protocol.
@NullMarked
package io.althing.protocol.seata.wire;

import org.jspecify.annotations.NullMarked;
