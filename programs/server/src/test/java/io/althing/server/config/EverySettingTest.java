package io.althing.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Takes the list of settings from the server, and gives each setting in each way. It must take
/// effect, or the start must be refused.
class EverySettingTest {
    /// Values of all kinds, because the test does not know which ones a setting accepts.
    private static final List<String> VALUES = List.of("true", "false", "1", "17", "17s", "http://127.0.0.1:17");

    /// The flags of members in different modes.
    private static final List<List<String>> MODES = List.of(
            List.of(),
            List.of("--protocols=all", "--backup-to=b", "--standby-of=s", "--auto-tls", "--peer-auto-tls"),
            List.of(
                    "--cert-file=c",
                    "--key-file=k",
                    "--peer-cert-file=c",
                    "--peer-key-file=k",
                    "--peer-trusted-ca-file=a"));

    @TempDir
    Path folder;

    /// What a start does with its settings.
    ///
    /// @param config the configuration of the member; null if the start is refused
    /// @param refusal the reason for that; otherwise empty
    private record Start(Object config, String refusal, List<String> warnings) {}

    private static Map<String, String> defaults() {
        Map<String, String> defaults = new TreeMap<>();
        Arrays.stream(Setting.values()).forEach(setting -> defaults.put(setting.flag, setting.defaultValue));
        ProtocolFlags.all()
                .forEach(flag -> defaults.put(flag.name(), flag.setting().defaultValue()));
        defaults.remove(Setting.CONFIG_FILE.flag);
        return defaults;
    }

    private static String variable(String prefix, String flag) {
        return prefix + flag.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private static Start start(Map<String, String> variables, String... flags) {
        try {
            Settings settings = Settings.read(List.of(flags), variables);
            ServerConfig config = ServerConfigParser.parse(settings);
            return new Start(config, "", IdleSettings.warnings(settings, config));
        } catch (UsageException e) {
            return new Start(null, e.getMessage(), List.of());
        }
    }

    private String file(String text) throws IOException {
        return "--config-file=" + Files.writeString(folder.resolve("althing.yaml"), text);
    }

    @Test
    void aSettingThatTheFileLacksHasTheSameEffectAsWithoutTheFile() throws IOException {
        String file = file("max-wals: 5");
        List<String> ignored = new ArrayList<>();
        for (String name : defaults().keySet()) {
            for (String value : List.of("1", "17s")) {
                String flag = "--" + name + "=" + value;
                Start alone = start(Map.of(), flag);
                if (!alone.equals(start(Map.of(), file, flag))) {
                    ignored.add(flag);
                }
                for (String variable : variables(name)) {
                    if (!alone.equals(start(Map.of(variable, value), file))) {
                        ignored.add(variable + "=" + value);
                    }
                }
            }
        }
        assertThat(ignored).isEmpty();
    }

    /// Returns the variables for a setting, without those that keep etcd's rules.
    private static List<String> variables(String flag) {
        return Stream.of("ALTHING_", "ETCD_")
                .filter(prefix -> !(prefix.equals("ETCD_") && Setting.isOfEtcd(flag)))
                .map(prefix -> variable(prefix, flag))
                .toList();
    }

    @Test
    void twoValuesForOneSettingRefuseTheStart() throws IOException {
        for (String name : defaults().keySet()) {
            String file = file(name + ": 1");
            String flag = "--" + name + "=2";
            assertThat(start(Map.of(), file, flag).refusal()).contains("--" + name + " and", "different values");
            assertThat(start(Map.of(), file, "--" + name + "=1").refusal()).doesNotContain("different values");
            if (!Setting.isOfEtcd(name) && !(Setting.of(name) instanceof Setting own && own.isRepeatable())) {
                assertThat(start(Map.of(), flag, "--" + name + "=1").refusal()).contains("given twice");
            }
            for (String variable : variables(name)) {
                if (!variable.equals("ALTHING_SECRET_KEYS")) {
                    assertThat(start(Map.of(variable, "3"), file).refusal()).contains(variable, "different values");
                    assertThat(start(Map.of(variable, "3"), flag).refusal()).contains(variable, "different values");
                }
            }
        }
    }

    @Test
    void aMistypedVariableRefusesTheStart() {
        for (String name : defaults().keySet()) {
            String variable = variable("ALTHING_", name);
            assertThat(start(Map.of(variable + "X", "1")).refusal())
                    .startsWith("unknown variable " + variable + "X; did you mean ALTHING_");
        }
    }

    /// Only etcd's own flags may be without effect, as they are in etcd, and then with a warning.
    @Test
    void eachValueChangesTheConfigurationOrIsRefused() {
        List<String> ignored = new ArrayList<>();
        for (List<String> mode : MODES) {
            Start plain = start(Map.of(), mode.toArray(String[]::new));
            assertThat(plain.refusal()).isEmpty();
            for (Setting setting : Setting.values()) {
                for (String value : VALUES) {
                    String flag = "--" + setting.flag + "=" + value;
                    Start start = start(
                            Map.of(),
                            Stream.concat(mode.stream(), Stream.of(flag)).toArray(String[]::new));
                    boolean isWarned = Setting.isOfEtcd(setting.flag)
                            && start.warnings().stream().anyMatch(line -> line.startsWith("--" + setting.flag + " "));
                    if (Objects.equals(start.config(), plain.config())
                            && !isWarned
                            && !isInForce(setting, value, mode)) {
                        ignored.add(flag + " with " + mode);
                    }
                }
            }
        }
        assertThat(ignored).isEmpty();
    }

    /// Returns whether the value only confirms what the member does anyway.
    private static boolean isInForce(Setting setting, String value, List<String> mode) {
        String before = mode.contains("--" + setting.flag) ? "true" : setting.defaultValue;
        return value.equals(before)
                || value.equals("1") && before.equals("true")
                // It asks for a check of the states every minute, which is the default.
                || setting == Setting.COMPACT_HASH_CHECK_ENABLED;
    }

    @Test
    void aSettingOfAProtocolIsRefusedWithoutItsPrerequisite() {
        for (String flag : List.of(
                "--oidc-session-ttl=1h",
                "--oidc-ca-file=ca",
                "--seata-advertise-address=10.0.0.1:8091",
                "--dns-recursion-networks=10.0.0.0/8")) {
            assertThat(start(Map.of(), "--protocols=all", flag).refusal())
                    .startsWith(flag.split("=", -1)[0] + " has no effect without --");
        }
    }
}
