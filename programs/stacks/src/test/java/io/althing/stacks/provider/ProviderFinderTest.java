package io.althing.stacks.provider;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProviderFinderTest {
    @Test
    void aProviderWhoseChecksumsCannotBeVerifiedIsRefused(@TempDir Path stack) throws IOException {
        Path folder = stack.resolve("plugins/example.org/a/b/1.0.0").resolve(ProviderFinder.platform());
        Files.writeString(Files.createDirectories(folder).resolve("terraform-provider-b"), "any program");
        Files.writeString(stack.resolve(".terraform.lock.hcl"), """
            provider "example.org/a/b" {
              version = "1.0.0"
              hashes  = ["zh:00"]
            }
            """);
        var finder = new ProviderFinder(List.of(stack.resolve("plugins")), stack);

        assertThatThrownBy(() -> finder.find("example.org/a/b", "")).hasMessageContaining("has no h1 checksum");
    }
}
