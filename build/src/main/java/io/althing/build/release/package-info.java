/// `./althing release`: builds the archives, the container images and the bundle for Maven Central.
/// `./althing evidence`: runs the campaigns for a release. Both run from their sources before
/// anything is built, so they use only the JDK.
@NullMarked
package io.althing.build.release;

import org.jspecify.annotations.NullMarked;
