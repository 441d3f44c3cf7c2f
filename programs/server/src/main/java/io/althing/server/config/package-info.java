/// The configuration of a member. [Settings] collects the raw values from flags, environment
/// variables or a configuration file. [ServerConfigParser] validates them and creates a
/// [ServerConfig]. Invalid values are reported together.
@NullMarked
package io.althing.server.config;

import org.jspecify.annotations.NullMarked;
