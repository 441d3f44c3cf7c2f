/// A shared to-do list: state, a native service and a timer, which docs/contribute/extending.md explains.
@NullMarked
package io.althing.example.todo;

import org.jspecify.annotations.NullMarked;
