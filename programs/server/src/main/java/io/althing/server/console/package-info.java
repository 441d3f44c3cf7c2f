/// The web console's files, and the overview of the cluster that it shows beside etcd's API.
@NullMarked
package io.althing.server.console;

import org.jspecify.annotations.NullMarked;
