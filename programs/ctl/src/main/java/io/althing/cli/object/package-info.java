/// Commands for the history of Kubernetes objects.
@NullMarked
package io.althing.cli.object;

import org.jspecify.annotations.NullMarked;
