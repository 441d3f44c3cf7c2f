/// Configuration of programs: drafts, reviews, releases, canaries, and which client has which
/// release. One record serves the clients of all protocols: Apollo's, Nacos', and the SDK.
@NullMarked
package io.althing.feature.config.state;

import org.jspecify.annotations.NullMarked;
