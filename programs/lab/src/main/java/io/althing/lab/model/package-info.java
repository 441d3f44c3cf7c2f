/// Small models of distributed protocols, which the Lab runs on a `Stage`. They are written for
/// teaching. The models of Raft and gossip wrap the production code.
@NullMarked
package io.althing.lab.model;

import org.jspecify.annotations.NullMarked;
