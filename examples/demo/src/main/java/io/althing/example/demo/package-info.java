/// `./althing demo`: a small shop on three members, whose leader the user can kill. [Scenes] lists
/// what the shop does.
@NullMarked
package io.althing.example.demo;

import org.jspecify.annotations.NullMarked;
