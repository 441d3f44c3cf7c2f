package io.althing.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.server.config.ServerConfig;
import io.althing.server.config.ServerConfigParser;
import io.althing.server.config.Settings;
import io.althing.server.tls.TestAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// What products write for the etcd that they bring along starts a member.
class ProductConfigurationsTest {
    private static final Pattern PORT = Pattern.compile("(?<=:)(\\d{4})(?=[,\\s]|$)", Pattern.MULTILINE);
    private static final Pattern VARIABLE = Pattern.compile("([A-Z][A-Z0-9_]+)=(.*)");

    @TempDir
    Path root;

    /// @param text as its section has it
    record Product(String name, String text) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Product> products() throws IOException {
        try (InputStream file = ProductConfigurationsTest.class.getResourceAsStream("/configurations.txt")) {
            String all = new String(Objects.requireNonNull(file).readAllBytes(), UTF_8);
            return Stream.of(all.split("(?m)^== ")).skip(1).map(section -> {
                String[] parts = section.split("\n", 2);
                return new Product(parts[0], parts[1]);
            });
        }
    }

    @ParameterizedTest
    @MethodSource("products")
    @Tag("extended")
    void aMemberStarts(Product product) throws Exception {
        String text = here(product.text);
        try (AlthingServer server = start(text)) {
            assertThat(server.clientAddresses()).isNotEmpty();
        }
    }

    /// k3s and Kolla name the founders only once.
    @Test
    @Tag("extended")
    void itStartsAgainWithoutTheSettingsOfTheFirstStart() throws Exception {
        Product product = products()
                .filter(each -> each.name.startsWith("k3s"))
                .findFirst()
                .orElseThrow();
        String text = here(product.text);
        long first;
        try (AlthingServer server = start(text)) {
            first = server.member().status().memberId();
        }
        try (AlthingServer server = start(text.replaceAll("(?m)^initial-.*\n", ""))) {
            assertThat(server.member().status().memberId()).isEqualTo(first);
        }
    }

    private static AlthingServer start(ServerConfig config) throws Exception {
        return AlthingServer.start(config, (reason, cause) -> {
            throw new AssertionError(reason, cause);
        });
    }

    /// Flags begin with a dash, and lines without a name are their values.
    private AlthingServer start(String text) throws Exception {
        List<String> flags = new ArrayList<>();
        Map<String, String> variables = new TreeMap<>();
        if (text.startsWith("name:") || text.contains("\nname:")) {
            flags.add("--config-file=" + Files.writeString(root.resolve("etcd.yaml"), text));
        } else {
            text.lines().filter(line -> !line.isBlank()).forEach(line -> {
                Matcher variable = VARIABLE.matcher(line);
                if (variable.matches()) {
                    variables.put(variable.group(1), variable.group(2));
                } else {
                    flags.add(line);
                }
            });
        }
        return start(ServerConfigParser.parse(Settings.read(flags, variables)));
    }

    /// With paths, addresses and free ports of this machine.
    private String here(String text) throws IOException {
        TestAuthority authority = TestAuthority.in(root, "authority");
        TestAuthority.Issued own = authority.issue("member", TestAuthority.Wanted.of("m", "127.0.0.1", "127.0.0.2"));
        String placed = text.replace("{ip}", "127.0.0.2")
                .replace("{second}", "127.0.0.3")
                .replace("{third}", "127.0.0.4")
                .replace("0.0.0.0", "127.0.0.5")
                .replace("{ca}", authority.certificate().toString())
                .replace("{cert}", own.certificate().toString())
                .replace("{key}", own.key().toString())
                .replace("{rsa}", text.contains("{rsa}") ? rsaKey().toString() : "")
                .replace("{data}", root.resolve("data").toString())
                .replace("{logs}", root.toString());
        Map<String, String> ports = new TreeMap<>();
        for (Matcher port = PORT.matcher(placed); port.find(); ) {
            ports.putIfAbsent(port.group(1), Integer.toString(TestPorts.take()));
        }
        return PORT.matcher(placed).replaceAll(port -> ports.getOrDefault(port.group(1), "0"));
    }

    private Path rsaKey() {
        Path file = root.resolve("rsa.pem");
        KeyPair keys = TestAuthority.keys("RSA", 2048);
        TestAuthority.write(file, new PemObject("PRIVATE KEY", keys.getPrivate().getEncoded()));
        return file;
    }
}
