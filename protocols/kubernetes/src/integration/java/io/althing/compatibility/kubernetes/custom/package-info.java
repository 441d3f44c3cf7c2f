/// Custom resources, webhooks and the history of objects, with real clients.
@NullMarked
package io.althing.compatibility.kubernetes.custom;

import org.jspecify.annotations.NullMarked;
