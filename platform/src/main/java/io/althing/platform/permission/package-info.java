/// The access levels with which each protocol declares who may send each kind of request.
@NullMarked
package io.althing.platform.permission;

import org.jspecify.annotations.NullMarked;
