/// Provides the operations with which protocols read, change and watch the configuration. This
/// package does not depend on any wire protocol.
@NullMarked
package io.althing.feature.config.service;

import org.jspecify.annotations.NullMarked;
