package io.althing.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A small checkout for tests: `server` depends on `raft`, the tests of `shop` use those of
/// `server` and read a page of `docs`. `shop` also compiles the integration tests of `raft`.
final class Checkout {
    private Checkout() {}

    static Path in(Path root) throws IOException {
        write(root, "pom.xml", """
                <project><modules><module>raft</module><module>server</module><module>shop</module></modules></project>
                """);
        write(root, "raft/pom.xml", "<project><artifactId>althing-raft</artifactId></project>");
        write(root, "server/pom.xml", """
                <project><artifactId>althing-server</artifactId><dependencies>
                <dependency><groupId>io.althing</groupId><artifactId>althing-raft</artifactId></dependency>
                </dependencies></project>
                """);
        write(root, "shop/pom.xml", """
                <project><artifactId>shop</artifactId><properties><tests.read>docs/shop.md
                ops</tests.read><tests.plain.skip>true</tests.plain.skip></properties>
                <build><sources><source>../raft/src/integration/java</source></sources></build><dependencies>
                <dependency><groupId>org.else</groupId><artifactId>althing-raft</artifactId></dependency>
                <dependency><groupId>io.althing</groupId><artifactId>althing-server</artifactId>
                <type>test-jar</type></dependency>
                </dependencies></project>
                """);
        write(root, "raft/src/test/java/io/althing/raft/QuorumTest.java", "");
        write(root, "raft/src/test/java/io/althing/raft/Cluster.java", "");
        write(root, "server/src/test/java/io/althing/server/ConfigTest.java", "");
        write(root, "shop/src/test/kotlin/shop/SaleTest.kt", "");
        write(root, "raft/src/integration/java/io/althing/raft/FailoverTest.java", "");
        return root;
    }

    static Path write(Path root, String file, String text) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        return Files.writeString(path, text);
    }
}
