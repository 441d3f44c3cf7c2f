/// Counts the connections, requests and errors of all protocols, for the metrics, the console and
/// `ctl`.
@NullMarked
package io.althing.server.traffic;

import org.jspecify.annotations.NullMarked;
