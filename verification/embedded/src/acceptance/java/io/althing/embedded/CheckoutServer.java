package io.althing.embedded;

import java.nio.file.Path;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Lets the kit run the program of this checkout, so that a test needs no packed server.
final class CheckoutServer implements BeforeAllCallback {
    static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
    static final Path LAUNCHER = CHECKOUT.resolve("althing");

    @Override
    public void beforeAll(ExtensionContext context) {
        System.setProperty(ServerArtifact.LAUNCHER_PROPERTY, LAUNCHER.toString());
    }
}
