/// Clients and programs that are made for Kubernetes, run against Althing.
@NullMarked
package io.althing.compatibility.kubernetes;

import org.jspecify.annotations.NullMarked;
