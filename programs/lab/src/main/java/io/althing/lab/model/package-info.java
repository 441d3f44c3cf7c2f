/// Small models of protocols, for reading and for the stage. Raft and gossip are the production code.
@NullMarked
package io.althing.lab.model;

import org.jspecify.annotations.NullMarked;
