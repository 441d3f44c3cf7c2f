/// Contains the replicated state of the configuration: drafts, reviews, releases, canaries, and
/// which client has which release. The same data serves the clients of Apollo, Nacos and the SDK.
@NullMarked
package io.althing.feature.config.state;

import org.jspecify.annotations.NullMarked;
