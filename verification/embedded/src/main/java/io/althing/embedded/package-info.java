/// Runs a real Althing cluster for the tests of any project, as processes or as containers. Start
/// with [EmbeddedAlthing] for JUnit and Spring Boot, and with [EmbeddedCluster] otherwise.
///
/// This package is compiled for Java 8, and needs no other library.
package io.althing.embedded;
