/// Handles the HTTP requests that get, list, watch, create, update, patch and delete objects.
@NullMarked
package io.althing.protocol.kubernetes.objects;

import org.jspecify.annotations.NullMarked;
