/// What the native API and Terraform's protocol do with stacks, and the controllers.
@NullMarked
package io.althing.feature.stacks.service;

import org.jspecify.annotations.NullMarked;
