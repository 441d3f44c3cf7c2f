/// Recent activity of one member in bounded memory: hot keys and slow requests.
@NullMarked
package io.althing.platform.activity;

import org.jspecify.annotations.NullMarked;
