/// What every protocol module uses, whatever its wire format.
@NullMarked
package io.althing.platform;

import org.jspecify.annotations.NullMarked;
