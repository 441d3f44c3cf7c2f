/// The prepared runs of the lab, and its texts in English and Chinese.
@NullMarked
package io.althing.lab.scenario;

import org.jspecify.annotations.NullMarked;
