package io.althing.cli.migrate.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Draws a script that creates and changes a table like Nacos' `config_info`, in the styles of
/// mysqldump, of graphical tools and of people.
final class GeneratedDump {
    static final List<String> COLUMNS = List.of("id", "data_id", "tenant_id", "content", "flag");

    private static final String[] PIECES = {
        "a",
        "Key",
        " ",
        ": ",
        "\n",
        "\r\n",
        "\r",
        "\t",
        "'",
        "''",
        "\"",
        "`",
        "\\",
        "\\n",
        "\\\\",
        "%",
        "_",
        "\\%",
        ";",
        ";\n",
        "-- ",
        "--",
        "#",
        "/*",
        "*/",
        "/*!",
        "$$",
        "\nDELIMITER //\n",
        "\nuse x\n",
        "?",
        "@v",
        "\0",
        "\b",
        "\u001a",
        "é",
        "配置",
        "乗",
        "${a:b}",
        "NULL",
        "),(",
        "\n\n"
    };
    private static final String[] NAMES = {"a.yml", "A.yml", "a.yml ", "b", "c_d", "cxd", "配置", "7"};

    private final Random random;
    private final StringBuilder script = new StringBuilder();
    private Charset charset = UTF_8;
    private boolean hasEscapes = true;
    private boolean quotesNames;
    private boolean allowsEmoji;
    private int rows;

    private GeneratedDump(long seed) {
        // Nearby seeds begin with similar numbers.
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    }

    static byte[] of(long seed) {
        var dump = new GeneratedDump(seed);
        dump.write();
        String text = dump.script.toString();
        // A file that git has checked out on Windows.
        return (dump.chance(6) ? text.replace("\n", "\r\n") : text).getBytes(ISO_8859_1);
    }

    private boolean chance(int oneIn) {
        return random.nextInt(oneIn) == 0;
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String some(int countMax, String separator, Supplier<String> part) {
        return Stream.generate(part).limit(1 + random.nextInt(countMax)).collect(Collectors.joining(separator));
    }

    private void add(String statement) {
        String comment = pick("", "", "", "-- it's; a note\n", "# \"quote\n", "/* a; 'b\n c */ ", "--\n", "/**/", "\n");
        script.append(
                new String((comment + statement + pick(";\n", ";\n", " ;", ";;\n")).getBytes(charset), ISO_8859_1));
    }

    private void write() {
        script.append(pick("", "", "\u00ef\u00bb\u00bf", "/*M!999999\\- enable the sandbox mode */ \n"));
        add("/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, @OLD_CLIENT=@@CHARACTER_SET_CLIENT */");
        create();
        for (int i = 3 + random.nextInt(10); i > 0; i--) {
            switch (random.nextInt(16)) {
                case 0, 1 -> setting();
                case 2 -> add("SET " + pick("@v", "@V", "@`v`") + pick("=", " := ") + text() + ", @w = @v");
                case 3, 4 -> add("UPDATE " + table() + " SET " + some(2, ", ", this::assignment) + where());
                case 5 ->
                    add(chance(8) ? "TRUNCATE " + pick("", "TABLE ") + table() : "DELETE FROM " + table() + where());
                case 6 -> otherObjects();
                case 7 -> wrapped();
                default -> insert();
            }
        }
    }

    private String table() {
        return pick("config_info", "`config_info`", quotesNames ? "\"config_info\"" : "config_info");
    }

    private void create() {
        if (chance(2)) {
            add("CREATE DATABASE /*!32312 IF NOT EXISTS*/`imported` /*!80016 DEFAULT ENCRYPTION='N' */");
            script.append(pick("USE `imported`;\n", "\nuse imported\n"));
        }
        add("DROP TABLE IF EXISTS " + table());
        String options = pick(
                "DEFAULT CHARSET=utf8 COLLATE=utf8_bin COMMENT='COLLATE x_ci; )'",
                "CHARACTER SET = utf8mb4 COLLATE = utf8mb4_general_ci ROW_FORMAT = Dynamic",
                "CHARSET 'utf8mb4' COLLATE 'utf8mb4_bin'",
                "COLLATE utf8mb4_nopad_bin",
                "");
        allowsEmoji = !options.contains("=utf8 ");
        boolean addsKeysLater = chance(4);
        String unique = pick("UNIQUE KEY `uk`", "UNIQUE INDEX uk", "CONSTRAINT uk UNIQUE") + " (`data_id`"
                + pick("", " ASC", "(200)") + ", tenant_id)" + pick("", " USING BTREE");
        add("CREATE TABLE " + pick("", "IF NOT EXISTS ") + table() + " (\n `id` bigint" + pick("", "(20)", " unsigned")
                + " NOT NULL" + (addsKeysLater ? "" : " AUTO_INCREMENT COMMENT 'id'") + ",\n data_id varchar(255) "
                + pick("", "CHARACTER SET utf8 COLLATE utf8_bin ", "CHARACTER SET utf8mb4 ", "COLLATE utf8mb4_bin ")
                + "NOT NULL,\n tenant_id varchar(128) NULL DEFAULT " + pick("''", "'dev'", "NULL")
                + ",\n content longtext NOT NULL,\n flag bit(1) NOT NULL DEFAULT b'" + pick("0", "1") + "'"
                + (addsKeysLater ? "" : ",\n PRIMARY KEY (`id`)" + pick("", " USING BTREE") + ",\n " + unique)
                + ",\n KEY k (tenant_id)\n) ENGINE=InnoDB " + pick("", "AUTO_INCREMENT=3 ") + options);
        if (addsKeysLater) {
            add("INSERT INTO config_info VALUES (40, 'first', '', " + text() + ", 1)");
            add("ALTER TABLE " + table() + " ADD PRIMARY KEY (id), ADD " + unique);
            add("ALTER TABLE " + table() + " MODIFY id bigint NOT NULL AUTO_INCREMENT"
                    + pick("", ", AUTO_INCREMENT=50"));
        }
    }

    private void setting() {
        switch (random.nextInt(5)) {
            case 0, 1 -> {
                String mode =
                        pick("", "NO_AUTO_VALUE_ON_ZERO", "NO_BACKSLASH_ESCAPES", "ANSI_QUOTES,STRICT_ALL_TABLES");
                add(pick("SET ", "SET SESSION ", "set @@", "SET @@session.") + "sql_mode = '" + mode + "'");
                hasEscapes = !mode.contains("BACKSLASH");
                quotesNames = mode.contains("ANSI");
            }
            case 2 -> {
                add("/*!40101 SET SQL_MODE=@OLD_SQL_MODE, CHARACTER_SET_CLIENT=@OLD_CLIENT, NAMES utf8mb4 */");
                hasEscapes = true;
                quotesNames = false;
                charset = UTF_8;
            }
            default -> {
                String name =
                        pick("utf8", "'utf8mb4'", "utf8mb4 COLLATE utf8mb4_general_ci", "latin1", "gbk", "binary");
                add("SET NAMES " + name);
                charset = name.equals("gbk") ? Charset.forName("GBK") : UTF_8;
            }
        }
    }

    private String quoted(String text) {
        char quote = quotesNames || !chance(4) ? '\'' : '"';
        var out = new StringBuilder().append(quote);
        for (char each : text.toCharArray()) {
            int special = "\0\b\n\r\t\u001a\\'\"%_a".indexOf(each);
            boolean mustEscape = each == quote || each == '\\' || each == 0;
            if (hasEscapes && special >= 0 && (each != quote && mustEscape || chance(2))) {
                out.append('\\').append("0bnrtZ\\'\"%_a".charAt(special));
            } else if (each != 0 && (each != '乗' || charset.equals(UTF_8))) {
                // The client of MariaDB does not notice SET NAMES, and so takes half of 乗 in GBK for a backslash.
                out.append(each == quote ? "" + quote + quote : each);
            }
        }
        return out.append(quote).toString();
    }

    private String text() {
        String text = chance(15) ? "" : some(6, "", () -> allowsEmoji && chance(60) ? "😀" : pick(PIECES));
        String hex = HexFormat.of().formatHex(text.getBytes(UTF_8));
        return switch (random.nextInt(20)) {
            case 0 -> hex.isEmpty() ? "''" : "0x" + hex;
            case 1 -> pick("x'", "X'", "_utf8mb4 x'", "_binary X'") + hex + "'";
            case 2 -> charset.equals(UTF_8) ? pick("_utf8mb4", "_utf8mb4 ", "_binary ") + quoted(text) : "''";
            // MariaDB's client drops the end of a line that begins with DELIMITER, so a space must separate too.
            case 3 -> quoted(text) + pick(" ", " \n", " /* and */ ") + quoted(pick(PIECES));
            case 4 -> pick("CONCAT(", "concat (") + quoted(text) + ", 12, " + quoted(pick(PIECES)) + ")";
            case 5 -> "UNHEX('" + hex + "')";
            case 6 -> "FROM_BASE64('" + Base64.getEncoder().encodeToString(text.getBytes(UTF_8)) + "')";
            case 7 -> "IFNULL(" + pick("@v", "@w", "@unset") + ", 'none')";
            case 8 -> pick("0", "-5", "18446744073709551615", "TRUE", "N'plain'", "(1 + 2)", "b'01000001'");
            default -> quoted(text);
        };
    }

    private String flag() {
        return pick(
                "0",
                "1",
                "b'0'",
                "b'1'",
                "0b1",
                "TRUE",
                "false",
                "0x01",
                hasEscapes ? "'\\0'" : "0",
                "_binary '\u0001'");
    }

    private String value(String column, boolean mayRepeat) {
        boolean repeats = mayRepeat && chance(2) || chance(40);
        return switch (column) {
            case "id" -> repeats ? pick("1", "'2'", "0") : pick("NULL", "NULL", "DEFAULT", "\\N", "" + 100 * ++rows);
            case "data_id" -> repeats || chance(6) ? quoted(pick(NAMES)) : "'file-" + ++rows + "'";
            case "tenant_id" -> pick("''", "''", "'dev'", "'DEV'", "NULL", "DEFAULT");
            case "content" -> text();
            default -> flag();
        };
    }

    private void insert() {
        String verb = pick("INSERT INTO", "insert  into", "INSERT", "INSERT IGNORE INTO", "REPLACE INTO", "replace");
        boolean updates = verb.startsWith("I") && chance(3);
        boolean mayRepeat = updates || verb.matches("(?i).*(ignore|replace).*");
        List<String> columns = new ArrayList<>(COLUMNS);
        boolean isNamed = !chance(3);
        if (isNamed) {
            columns.removeIf(each -> !each.matches("data_id|content") && chance(2));
            Collections.shuffle(columns, random);
        }
        Supplier<String> row =
                () -> columns.stream().map(each -> value(each, mayRepeat)).collect(Collectors.joining(", "));
        String names = isNamed ? " (" + String.join(", ", columns).replace("content", "`Content`") + ")" : "";
        String body = switch (random.nextInt(8)) {
            case 0 ->
                columns.stream()
                        .map(each -> each + " = " + value(each, mayRepeat))
                        .collect(Collectors.joining(", ", " SET ", ""));
            case 1 ->
                names + " SELECT " + row.get().replace("DEFAULT", "NULL")
                        + " FROM DUAL WHERE NOT EXISTS (SELECT 1 FROM " + table() + where() + ")";
            default -> names + pick(" VALUES ", " value", "\nVALUES\n") + some(3, ",\n", () -> "(" + row.get() + ")");
        };
        String update = " ON DUPLICATE KEY UPDATE " + pick("content = VALUES(content)", "flag = 1, content = 'again'");
        add(verb + " " + pick(table(), table(), "imported." + table()) + body + (updates ? update : ""));
        if (!updates && !mayRepeat && chance(8)) {
            add("UPDATE config_info SET content = CONCAT(content, 'last') WHERE id = LAST_INSERT_ID()");
        }
    }

    private String assignment() {
        return switch (random.nextInt(6)) {
            case 0 -> "content = REPLACE(content, " + quoted(pick(PIECES)) + ", " + quoted(pick(PIECES)) + ")";
            case 1 -> "`content` = CONCAT(content, data_id)";
            case 2 -> "flag = " + flag();
            case 3 -> "content = IFNULL(tenant_id, 'no tenant')";
            default -> "content = " + text();
        };
    }

    private String where() {
        return chance(8) ? "" : " WHERE " + some(3, pick(" AND ", " OR ", " or "), this::condition);
    }

    private String condition() {
        return switch (random.nextInt(9)) {
            case 0 -> "id " + pick("=", "<", ">=", "<>", "!=", "<=", ">") + " " + pick("1", "3", "'2'", "100");
            case 1 -> "tenant_id IS " + pick("", "NOT ") + "NULL";
            case 2 -> "tenant_id " + pick("", "NOT ") + "IN ('dev', " + pick("''", "NULL", "'x'") + ")";
            case 3 -> "data_id " + pick("", "NOT ") + "LIKE " + pick("'a%'", "'c_d'", "'%.YML'", "'file-_'");
            case 4 -> "NOT (" + condition() + ")";
            case 5 -> "(" + condition() + " AND " + condition() + ")";
            case 6 -> "flag = " + pick("0", "1", "b'1'", "TRUE");
            default -> pick("data_id", "config_info.data_id") + pick(" = ", "<>") + quoted(pick(NAMES));
        };
    }

    /// An application's own tables and routines, also under the names of wanted tables.
    private void otherObjects() {
        add("CREATE TABLE IF NOT EXISTS item (n int AUTO_INCREMENT PRIMARY KEY, price decimal(8,2), note blob)");
        add("INSERT INTO item (price, note) VALUES (1.5e1, " + text() + "), (-.5, 'INSERT INTO config_info')");
        String end = pick(";;", "$$", "//");
        script.append("\nDELIMITER " + end + "\n/*!50003 CREATE OR REPLACE*/ /*!50003 TRIGGER t BEFORE INSERT ON item"
                + " FOR EACH ROW BEGIN SET NEW.price = 1; SET NEW.note = ';'; END */ " + end + "\nDELIMITER ;\n");
    }

    private void wrapped() {
        switch (random.nextInt(4)) {
            case 0 -> {
                add("LOCK TABLES config_info WRITE");
                add("/*!40000 ALTER TABLE `config_info` DISABLE KEYS */");
                add("INSERT INTO config_info (data_id, content) VALUES ('locked-" + ++rows + "', " + text() + ")");
                add("UNLOCK TABLES");
            }
            case 1 ->
                add("INSERT IGNORE INTO config_info (data_id, tenant_id, content) SELECT data_id, 'copy', content FROM"
                        + " config_info WHERE tenant_id = ''");
            default -> {
                add(pick("BEGIN", "START TRANSACTION", "SET autocommit = 0"));
                insert();
                add(chance(12) ? "ROLLBACK" : "COMMIT");
                add("SET AUTOCOMMIT = ON");
            }
        }
    }
}
