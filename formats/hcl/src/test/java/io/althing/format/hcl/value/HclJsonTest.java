package io.althing.format.hcl.value;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.net.URL;
import java.net.URLClassLoader;
import org.junit.jupiter.api.Test;

class HclJsonTest {
    /// `ctl stack output` decodes a type before anything else has used [Type]. A new class loader
    /// repeats that order of initialisation.
    @Test
    void decodingATypeFirstLeavesTheConstantsOfTypeIntact() throws Exception {
        URL[] path = {
            locationOf(HclJson.class),
            locationOf(JsonNode.class),
            locationOf(JsonParser.class),
            locationOf(JsonValue.class)
        };
        try (var loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
            Object json = loader.loadClass(TextNode.class.getName())
                    .getConstructor(String.class)
                    .newInstance("string");

            Object decoded = loader.loadClass(HclJson.class.getName())
                    .getMethod("decodeType", loader.loadClass(JsonNode.class.getName()))
                    .invoke(null, json);

            assertThat(loader.loadClass(Type.class.getName()).getField("STRING").get(null))
                    .isNotNull()
                    .isSameAs(decoded);
        }
    }

    private static URL locationOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }
}
