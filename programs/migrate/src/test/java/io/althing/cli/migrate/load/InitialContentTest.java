package io.althing.cli.migrate.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.MigratedConfig;
import io.althing.cli.migrate.initial.InitialFile;
import io.althing.cli.migrate.initial.InitialItem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InitialContentTest {
    private static final String A = "default/g/default/default/a";

    /// It has four lines, and uses a collation that only MySQL 8 has.
    private static final String NACOS = """
            CREATE TABLE config_info (id bigint NOT NULL AUTO_INCREMENT PRIMARY KEY, data_id varchar(8) NOT NULL,
              group_id varchar(8) DEFAULT 'g', tenant_id varchar(8) DEFAULT '', content longtext NOT NULL,
              made datetime, UNIQUE KEY u (data_id, group_id, tenant_id)) CHARSET=utf8mb4 COLLATE=utf8mb4_0900_ai_ci;
            INSERT INTO config_info (data_id, content, made) VALUES ('a', 'one', NOW());
            """;

    @TempDir
    Path folder;

    private Path file(String name, String text) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        return Files.writeString(folder.resolve(name), text);
    }

    private static InitialContent read(Object... values) throws IOException {
        return InitialContent.read(
                Stream.of(values)
                        .map(each -> InitialPath.parse(each.toString()))
                        .toList(),
                new InitialContent.Names("default", "default", "default"));
    }

    private static Map<String, MigratedConfig> configs(Object... values) throws IOException {
        Map<String, MigratedConfig> configs = new TreeMap<>();
        for (InitialItem each : read(values).items()) {
            configs.put(each.item().getName().toStringUtf8(), each.item().getConfig());
        }
        return configs;
    }

    private static Map<String, String> texts(Object... values) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        configs(values)
                .forEach((name, config) -> texts.put(name, config.getRelease().getText()));
        return texts;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO config_info (data_id, content) VALUES ('b', 'secret', 3);",
                "INSERT INTO config_info (data_id, content) VALUES ('A', 'secret');",
                "INSERT INTO config_info (data_id, content) VALUES ('b', NOW());",
                "INSERT INTO config_info (data_id, content) VALUES ('b', 'secret') ('c', 'secret');",
                "INSERT INTO config_info (data_id, content) VALUES ('b', 'secret'),",
                "INSERT INTO config_info (data_id, content) VALUES ('b', 'secret",
                "INSERT INTO config_info (data_id, content) VALUES ('b', 0xFF);",
                "INSERT INTO config_info (data_id, content) VALUES ('b', -1.5e3);",
                "INSERT INTO config_info (data_id, content) VALUES ('much-too-long', 'secret');",
                "INSERT INTO config_info (data_id, content) VALUES ('b c', 'secret');",
                "INSERT INTO config_info (data_id, contents) VALUES ('b', 'secret');",
                "INSERT INTO config_info (data_id) VALUES ('b');",
                "INSERT INTO config_info (data_id, content) SELECT name, body FROM staging;",
                "INSERT INTO config_info (data_id, content) VALUES ('b', 'secret') DELETE FROM config_info;",
                "INSERT INTO other VALUES (1) INSERT INTO config_info (data_id, content) VALUES ('b', 'secret');",
                "INSRT INTO config_info (data_id, content) VALUES ('b', 'secret');",
                "UPDATE config_info SET content = UPPER(content);",
                "UPDATE config_info SET content = 'secret' LIMIT 1;",
                "UPDATE config_info SET content = 'secret' WHERE made > '2020-01-01';",
                "UPDATE other o JOIN config_info c ON c.id = o.id SET c.content = 'secret';",
                "DELETE c FROM config_info c JOIN other o ON c.id = o.id;",
                "DELETE FROM config_info WHERE id IN (SELECT id FROM other);",
                "SELECT body INTO @v FROM other; UPDATE config_info SET content = @v;",
                "SET @v = (SELECT MAX(content) FROM config_info); UPDATE config_info SET content = @v;",
                "SET @s = 'DELETE FROM config_info'; PREPARE p FROM @s; EXECUTE p;",
                "CREATE PROCEDURE p() DELETE FROM config_info; CALL p();",
                "CREATE TRIGGER t AFTER INSERT ON other FOR EACH ROW DELETE FROM config_info; INSERT other VALUES (1);",
                "BEGIN; DELETE FROM config_info;",
                "BEGIN; DELETE FROM config_info; ROLLBACK;",
                "LOAD DATA INFILE 'rows.csv' INTO TABLE config_info;",
                "RENAME TABLE config_info TO old, staging TO config_info;",
                "ALTER TABLE config_info DROP COLUMN tenant_id;",
                "SET NAMES koi8r; UPDATE config_info SET content = 'secret';",
                "SET sql_mode = 'ORACLE';",
                "source more.sql;",
                "\\. more.sql",
                "/* secret"
            })
    void whatMayChangeTheResultIsRefusedWithItsLine(String fifthLine) throws IOException {
        Path dump = file("nacos.sql", NACOS + fifthLine);
        assertThatThrownBy(() -> read(dump))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith(dump + ":5: ")
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE config_info SET made = DATE_ADD(NOW(), INTERVAL 1 DAY);",
                "CREATE TABLE tenant_info (id int, company text); INSERT INTO tenant_info VALUES (RAND(), 'x', 3);",
                "USE shop; CREATE TABLE config_info (name text); LOAD DATA INFILE 'x' INTO TABLE config_info;",
                "INSERT INTO item VALUES (1); INSERT INTO `release` (name) VALUES ('v1'); UPDATE cluster SET a = 1;",
                "INSERT INTO his_config_info SELECT * FROM config_info;",
                "CREATE PROCEDURE unused() DELETE FROM config_info;",
                "CREATE USER 'nacos'@'%' IDENTIFIED BY 'x'; GRANT INSERT, UPDATE ON config_info TO 'nacos'@'%';",
                "SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ 'a:1-5'; SET @@SESSION.SQL_LOG_BIN= 0, time_zone = '+08:00';",
                "ALTER TABLE config_info ADD COLUMN encrypted_data_key text NOT NULL COMMENT 'key' AFTER content;",
                "CREATE INDEX i ON config_info (made); ALTER TABLE config_info ADD INDEX j (tenant_id);"
            })
    void whatCannotChangeTheResultIsAccepted(String fifthLine) throws IOException {
        assertThat(texts(file("nacos.sql", NACOS + fifthLine))).isEqualTo(Map.of(A, "one"));
    }

    @Test
    void aDumpThatIsCutOffInsideAStatementIsRefused() throws IOException {
        int start = NACOS.indexOf("INSERT");
        for (int length = start + "INSERT INTO config_info".length(); length < NACOS.lastIndexOf(';'); length++) {
            Path dump = file("nacos.sql", NACOS.substring(0, length));
            assertThatThrownBy(() -> read(dump), "%d characters", length).hasMessageStartingWith(dump + ":4: ");
        }
    }

    @Test
    void anyDamageOfADumpIsReadOrRefusedWithTheFile() throws IOException {
        byte[] whole = NACOS.getBytes(UTF_8);
        Path dump = folder.resolve("nacos.sql");
        for (int position = 0; position < whole.length; position++) {
            byte[] damaged = whole.clone();
            damaged[position] = (byte) "'(), ;`x@\u00ff".charAt(position % 10);
            Files.write(dump, damaged);
            try {
                assertThat(read(dump).items()).hasSizeLessThan(2);
            } catch (IOException e) {
                assertThat(e).hasMessageStartingWith(dump.toString());
            }
        }
    }

    @Test
    void aRowOfALongStatementIsReportedWithItsOwnLine() throws IOException {
        Path dump =
                file("n.sql", NACOS + "INSERT INTO config_info (data_id, content) VALUES\n('b', 'x\n'),\n('a', 'y');");
        assertThatThrownBy(() -> read(dump))
                .hasMessageStartingWith(dump + ":8: ")
                .hasMessageContaining(dump + ":4");
    }

    @Test
    void theScriptsOfAFolderRunInTheOrderOfTheirNames() throws IOException {
        file("db/1-schema.sql", "CREATE DATABASE nacos; USE nacos;\n" + NACOS);
        file("db/3-shop.sql", "CREATE DATABASE shop; USE shop; CREATE TABLE orders (id int);");
        file("db/README.md", "not loaded");
        try (var out = new GZIPOutputStream(Files.newOutputStream(folder.resolve("db/2-data.sql.gz")))) {
            out.write("UPDATE config_info SET content = 'two'".getBytes(UTF_8));
        }
        assertThat(texts(folder.resolve("db"))).isEqualTo(Map.of(A, "two"));
        assertThat(InitialFile.kindOf(folder.resolve("db/1-schema.sql"))).contains(InitialFile.Kind.NACOS_DUMP);
        assertThat(InitialFile.kindOf(folder.resolve("db/3-shop.sql"))).isEmpty();
        assertThatThrownBy(() -> read(folder.resolve("db/3-shop.sql"))).hasMessageContaining("3-shop.sql has neither");

        byte[] compressed = Files.readAllBytes(folder.resolve("db/2-data.sql.gz"));
        Files.write(folder.resolve("db/2-data.sql.gz"), Arrays.copyOf(compressed, compressed.length - 9));
        assertThatThrownBy(() -> read(folder.resolve("db"))).hasMessageContaining("2-data.sql.gz:1: ");
    }

    @Test
    void nacosHasNamespacesAndGrayReleases() throws IOException {
        Map<String, MigratedConfig> configs = configs(file("data.sql", """
                INSERT INTO config_info (data_id, group_id, tenant_id, content, type) VALUES
                  ('a', 'g', 'public', 'new', 'yaml'), ('a', 'g', '', 'old', 'yaml'),
                  ('a', 'g', 'default', 'own', NULL);
                INSERT INTO tenant_info (kp, tenant_id, tenant_name) VALUES ('1', 'default', 'Mine');
                INSERT INTO config_info_beta (data_id, group_id, content, beta_ips) VALUES ('a', 'g', 'b', '10.0.0.1');
                INSERT INTO config_info_gray (data_id, group_id, tenant_id, content, gray_name, gray_rule)
                  VALUES ('a', 'g', 'public', 't', 'tag_blue', '{"type":"tag","expr":"blue"}');
                """));
        assertThat(configs)
                .containsOnlyKeys(A, "default/g/@default/default/a", "default/@nacos/@default/default/namespace");
        assertThat(configs.get(A).getRelease().getText()).isEqualTo("new");
        assertThat(configs.get(A).getCanariesList())
                .extracting(each -> each.getFile().getText()
                        + each.getRule().getIpsList()
                        + each.getRule().getLabelsList())
                .containsExactly("b[10.0.0.1][]", "t[][blue]");
    }

    @Test
    void apolloHasItsLatestReleasesDraftsAndBranches() throws IOException {
        Path dump = file("apollo.sql", """
                INSERT INTO AppNamespace (AppId, Name, IsPublic)
                  VALUES ('shop', 'application', 0), ('ops', 'x.db', b'1');
                INSERT INTO Cluster (AppId, Name) VALUES ('shop', 'default');
                INSERT INTO Cluster (AppId, Name, ParentClusterId) VALUES ('shop', 'branch', LAST_INSERT_ID());
                INSERT INTO Namespace (AppId, ClusterName, NamespaceName, IsDeleted) VALUES
                  ('shop', 'default', 'application', 0), ('shop', 'branch', 'application', 0),
                  ('shop', 'default', 'gone', 1);
                INSERT INTO Item (NamespaceId, `Key`, Value) VALUES (1, 'k', 'edited'), (1, '', ''), (2, 'k', 'gray');
                INSERT INTO `Release` (AppId, ClusterName, NamespaceName, Configurations, IsAbandoned) VALUES
                  ('shop', 'default', 'application', '{"k":"first"}', 0),
                  ('SHOP', 'default', 'application', '{"k":"second"}', 0),
                  ('shop', 'default', 'application', '{"k":"rolled back"}', 1),
                  ('shop', 'branch', 'application', '{"k":"gray"}', 0);
                INSERT INTO GrayReleaseRule (AppId, NamespaceName, BranchName, Rules)
                  VALUES ('shop', 'application', 'branch', '[{"clientAppId":"shop","clientIpList":["10.0.0.1"]}]');
                INSERT INTO AccessKey (AppId, Secret, IsEnabled) VALUES ('shop', 'on', 1), ('shop', 'off', 0);
                """);
        String name = "default/shop/prod/default/application";
        Map<String, MigratedConfig> configs = configs("prod=" + dump);
        assertThat(configs).containsOnlyKeys(name, "default/ops/prod/default/x.db", "apollo-access-key/prod/shop/1");
        assertThat(configs.get("default/ops/prod/default/x.db").getPublic()).isTrue();
        assertThat(configs.get(name).getRelease().getText()).isEqualTo("k=second\n");
        assertThat(configs.get(name).getDraft().getText()).isEqualTo("k=edited\n");
        assertThat(configs.get(name).getCanaries(0).getFile().getText()).isEqualTo("k=gray\n");
        assertThat(configs.get(name).getCanaries(0).getRule().getIpsList()).containsExactly("10.0.0.1");
    }

    @Test
    void anOverrideThatWouldHideAPublicFileOfApolloHasAnObstacle() throws IOException {
        Path dump = file("apollo.sql", """
                INSERT INTO AppNamespace (AppId, Name, IsPublic) VALUES ('ops', 'db.yml', b'1');
                INSERT INTO Namespace (AppId, ClusterName, NamespaceName) VALUES ('shop', 'default', 'db.yml');
                INSERT INTO `Release` (AppId, ClusterName, NamespaceName, Configurations)
                  VALUES ('shop', 'default', 'db.yml', '{"stray":"1"}');
                """);
        MigratedConfig override = configs("prod=" + dump).get("default/shop/prod/default/db.yml");
        assertThat(override.getObstacle()).contains("would hide the public file");
    }

    @Test
    void aFolderReplacesThePlaceholdersOfADumpInAnyOrder() throws IOException {
        file("config/a", "real");
        file("config/.hidden", "not loaded");
        assertThat(texts("public/g=" + folder.resolve("config"), file("nacos.sql", NACOS), "dev=" + file("b.yml", "b")))
                .isEqualTo(Map.of(A, "real", "default/DEFAULT_GROUP/dev/default/b.yml", "b"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            topics.txt | a~~b c                                                                   | :3: write each
            topics.txt | a~a                                                                      | :2: the name
            a.topics   | a queues=65                                                              | :1: write each
            a.yml      | a: 1~b: ÿ                                                                | :2: this is no text
            kv.json    | [{"key":"a","flags":0,"value":""},~{"key":"b","flags":0,"value":"*"}]    | at line 2
            kv.json    | [{"key":"a","flags":0,"value":""},~{"key":"/b","flags":0,"value":""}]    | :2: the key
            kv.json    | [{"key":"a","flags":0,"value":""},~{"key":                               | at line 2
            export.zip | PK                                                                       | no complete ZIP
            dump.bak   | CREATE TABLE config_info                                                 | is no dump
            a b.yml    | a: 1                                                                     | cannot read the file
            """)
    void aBadFileIsRefusedWithItsName(String name, String lines, String message) throws IOException {
        Path bad = Files.write(folder.resolve(name), lines.replace('~', '\n').getBytes(ISO_8859_1));
        assertThatThrownBy(() -> read(bad))
                .hasMessageMatching(Pattern.quote(bad.toString()) + ".*" + Pattern.quote(message) + ".*");
    }

    @Test
    void namesWithoutEffectAndNestedFoldersAreRefused() throws IOException {
        Path dump = file("outer/inner/nacos.sql", NACOS);
        assertThatThrownBy(() -> read("dev=" + dump)).hasMessageContaining("have no effect");
        assertThatThrownBy(() -> read(folder.resolve("outer"))).hasMessageContaining("must be flat");
        assertThatThrownBy(() -> read(folder.resolve("missing"))).hasMessageContaining("there is no file or folder");
    }
}
