/// The Lab's prepared example scenarios, and its texts in English and Chinese.
@NullMarked
package io.althing.lab.scenario;

import org.jspecify.annotations.NullMarked;
