package io.althing.build.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.althing.build.Pom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CentralBundleTest {
    @TempDir
    Path folder;

    private Pom described(Optional<String> url) throws IOException {
        Path file = Files.writeString(
                folder.resolve("pom.xml"), "<project><artifactId>shop</artifactId><name>The shop</name></project>");
        return Pom.read(Files.writeString(file, CentralBundle.described(file, url)));
    }

    @Test
    void aPomGetsOnlyTheElementsThatItLacks() throws IOException {
        Pom pom = described(Optional.of("https://example.org/shop"));

        assertThat(pom.texts("/project/name")).hasSize(1);
        assertThat(pom.text("/project/name")).isEqualTo("The shop");
        assertThat(pom.text("/project/description")).contains("shop");
        assertThat(pom.text("/project/url")).isEqualTo("https://example.org/shop");
        assertThat(pom.text("/project/scm/connection")).isEqualTo("scm:git:https://example.org/shop.git");
    }

    @Test
    void noAddressIsInvented() throws IOException {
        assertThat(described(Optional.empty()).texts("//url | //scm")).isEmpty();
    }

    @Test
    void aBundleWithoutAnAddressIsNotSigned() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ReleaseOptions.parse(folder, List.of("--sign", "key")))
                .withMessageContaining("--sign needs --url");
    }
}
