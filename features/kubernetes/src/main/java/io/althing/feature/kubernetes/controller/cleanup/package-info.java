/// The controllers that set up new namespaces, empty deleted namespaces, and garbage-collect
/// objects whose owners are gone.
@NullMarked
package io.althing.feature.kubernetes.controller.cleanup;

import org.jspecify.annotations.NullMarked;
