/// The verbs of the API, as protocols and controllers call them.
@NullMarked
package io.althing.feature.kubernetes.api;

import org.jspecify.annotations.NullMarked;
