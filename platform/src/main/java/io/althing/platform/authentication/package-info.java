/// Authentication of callers: passwords, tokens, client certificates, and delays after failed
/// logins.
@NullMarked
package io.althing.platform.authentication;

import org.jspecify.annotations.NullMarked;
