/// The Java SDK. [Althing] is its entry point. Bytecode of Java 17. It uses etcd's v3 API and
/// Althing's own.
@NullMarked
package io.althing.client;

import org.jspecify.annotations.NullMarked;
