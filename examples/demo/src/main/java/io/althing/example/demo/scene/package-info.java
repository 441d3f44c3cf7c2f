/// What the shop does and checks, whichever client it uses.
@NullMarked
package io.althing.example.demo.scene;

import org.jspecify.annotations.NullMarked;
