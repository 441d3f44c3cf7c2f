/// How protocols read, change and follow the configuration. Knows no wire protocol.
@NullMarked
package io.althing.feature.config.service;

import org.jspecify.annotations.NullMarked;
