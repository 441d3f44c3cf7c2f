/// The command `import`: reads keys written by `get -o json` or by etcdctl, and writes them to the
/// cluster.
@NullMarked
package io.althing.cli.importer;

import org.jspecify.annotations.NullMarked;
