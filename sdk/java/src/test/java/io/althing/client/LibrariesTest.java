package io.althing.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class LibrariesTest {
    /// Netty uses SLF4J if it is on the class path, and SLF4J prints three lines of warnings if it
    /// finds no provider.
    @Test
    void theSdkDoesNotDependOnSlf4j() {
        assertThatThrownBy(() -> Class.forName("org.slf4j.LoggerFactory")).isInstanceOf(ClassNotFoundException.class);
    }
}
