/// Implements `./althing demo`, which runs a small shop on a cluster of three members and lets the
/// user kill the leader. A *scene* is one activity of the shop that checks its own results.
/// [Scenes] lists them.
@NullMarked
package io.althing.example.demo;

import org.jspecify.annotations.NullMarked;
