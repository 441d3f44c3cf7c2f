/// The native API of tasks and actors, and what processes report for operators.
@NullMarked
package io.althing.feature.tasks.service.nativeapi;

import org.jspecify.annotations.NullMarked;
