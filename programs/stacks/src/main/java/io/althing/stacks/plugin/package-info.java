/// The provider that manages Althing's own objects, and the plugin that serves it to Terraform.
@NullMarked
package io.althing.stacks.plugin;

import org.jspecify.annotations.NullMarked;
