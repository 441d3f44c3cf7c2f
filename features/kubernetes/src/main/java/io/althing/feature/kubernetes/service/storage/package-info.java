/// What reads and writes share: the way to the store, the served resources, and the stored form of objects.
@NullMarked
package io.althing.feature.kubernetes.service.storage;

import org.jspecify.annotations.NullMarked;
