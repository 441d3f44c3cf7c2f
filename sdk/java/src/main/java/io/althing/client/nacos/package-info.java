/// The files that Nacos exports.
@NullMarked
package io.althing.client.nacos;

import org.jspecify.annotations.NullMarked;
