/// What the configuration consists of: namespaces, files, drafts, releases, canaries, and the
/// clients that read them. Immutable; an object that exists is valid.
@NullMarked
package io.althing.feature.config.state.model;

import org.jspecify.annotations.NullMarked;
