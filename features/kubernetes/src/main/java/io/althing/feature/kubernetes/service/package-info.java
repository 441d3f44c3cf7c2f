/// The implementation of the API's verbs, for clients and for controllers.
@NullMarked
package io.althing.feature.kubernetes.service;

import org.jspecify.annotations.NullMarked;
