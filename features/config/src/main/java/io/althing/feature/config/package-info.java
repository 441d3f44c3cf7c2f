/// The entry point of the feature `config`.
@NullMarked
package io.althing.feature.config;

import org.jspecify.annotations.NullMarked;
