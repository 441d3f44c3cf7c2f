/// Global transactions over Seata's protocol.
@NullMarked
package io.althing.bench.seata;

import org.jspecify.annotations.NullMarked;
