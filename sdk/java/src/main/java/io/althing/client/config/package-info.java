/// Configuration that changes while the application runs.
///
/// A *namespace* is one configuration file, identified by a [ConfigName]. A *release* is a
/// published version of that file, and an *item* is one key and value in it. A *canary* is a
/// release that only some clients receive. Applications subscribe through [Configs], and operators
/// publish through [ConfigAdmin].
@NullMarked
package io.althing.client.config;

import org.jspecify.annotations.NullMarked;
