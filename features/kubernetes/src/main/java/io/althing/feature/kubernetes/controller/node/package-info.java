/// Notices nodes that have failed, and removes their pods.
@NullMarked
package io.althing.feature.kubernetes.controller.node;

import org.jspecify.annotations.NullMarked;
