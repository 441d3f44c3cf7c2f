package io.althing.cli.migrate.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import org.junit.jupiter.api.Test;

class ConsulPartsTest {
    private static String copiedOutput(String output) {
        var registration = JsonNodeFactory.instance.objectNode().put("Node", "db-1");
        registration.putObject("Check").put("CheckID", "disk").put("Output", output);
        return ConsulParts.registration(registration).at("/Check/Output").asText();
    }

    @Test
    void aLongOutputOfACheckIsCutBetweenCharacters() {
        String longest = "a" + Character.toString(0x1F600).repeat(8_191);
        assertThat(copiedOutput(longest)).isEqualTo(longest);
        assertThat(copiedOutput(longest + "b")).isEqualTo(longest);
    }
}
