/// The server side of the web console. It serves the console's static files, and the information
/// about the cluster that the console cannot get from etcd's API.
@NullMarked
package io.althing.server.console;

import org.jspecify.annotations.NullMarked;
