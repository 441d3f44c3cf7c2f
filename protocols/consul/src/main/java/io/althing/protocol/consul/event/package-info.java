/// The routes of `/v1/event`, with which clients fire and list user events.
@NullMarked
package io.althing.protocol.consul.event;

import org.jspecify.annotations.NullMarked;
