/// Compares two histories of a cluster's data, so that an operator sees what each side has before
/// one of them is given up, and puts a restored history in its place. The commands are in the
/// package `ctl`.
@NullMarked
package io.althing.server.history;

import org.jspecify.annotations.NullMarked;
