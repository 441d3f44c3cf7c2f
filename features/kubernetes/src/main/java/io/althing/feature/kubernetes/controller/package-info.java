/// The frame of the controllers at the leader: one cache of objects, queues of keys, and fenced writes.
@NullMarked
package io.althing.feature.kubernetes.controller;

import org.jspecify.annotations.NullMarked;
