/// Opens a member's files at its start, and recovers from damage or loss of data. That includes
/// moving damaged files aside, skipping a command that stops every member, and rebuilding a cluster
/// from one remaining member.
@NullMarked
package io.althing.node.recovery;

import org.jspecify.annotations.NullMarked;
