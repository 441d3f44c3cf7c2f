/// Defines the values of the configuration: namespaces, files, drafts, releases, canaries, and the
/// clients that read them. All types are immutable.
@NullMarked
package io.althing.feature.config.state.model;

import org.jspecify.annotations.NullMarked;
