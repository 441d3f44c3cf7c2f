/// The first steps of a member's start: determining its cluster id and member id, and creating the
/// threads, the disk access and the peer network that it runs on.
@NullMarked
package io.althing.server.bootstrap;

import org.jspecify.annotations.NullMarked;
