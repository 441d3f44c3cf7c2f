/// Secrets in files of the configuration, and the keys that encrypt them.
@NullMarked
package io.althing.feature.config.service.secret;

import org.jspecify.annotations.NullMarked;
