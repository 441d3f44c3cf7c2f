/// Starts the real servers of the systems that Althing replaces, for comparisons in tests and
/// benchmarks. Each launcher keeps all files in one folder, and returns [PeerServers] that serve.
@NullMarked
package io.althing.testkit.peer;

import org.jspecify.annotations.NullMarked;
