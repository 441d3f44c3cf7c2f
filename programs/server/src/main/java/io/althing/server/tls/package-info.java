/// TLS: keys and certificates from files, the check of other certificates, and their renewal
/// without a restart.
@NullMarked
package io.althing.server.tls;

import org.jspecify.annotations.NullMarked;
