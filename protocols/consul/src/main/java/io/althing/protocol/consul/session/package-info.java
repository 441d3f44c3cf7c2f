/// The routes of `/v1/session`. A session is the owner of locks on keys.
@NullMarked
package io.althing.protocol.consul.session;

import org.jspecify.annotations.NullMarked;
