/// Encrypts and decrypts the secrets in configuration files, and manages the keys for them.
@NullMarked
package io.althing.feature.config.service.secret;

import org.jspecify.annotations.NullMarked;
