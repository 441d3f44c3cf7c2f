/// CustomResourceDefinitions, and the resources that they define.
@NullMarked
package io.althing.feature.kubernetes.custom;

import org.jspecify.annotations.NullMarked;
