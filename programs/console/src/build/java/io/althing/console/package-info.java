/// The generators that `build.xml` runs: one for the TypeScript client of the native API, and one for the site of the
/// docs. They are not part of the program.
package io.althing.console;
