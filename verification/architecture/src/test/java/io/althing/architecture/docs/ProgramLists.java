package io.althing.architecture.docs;

import io.althing.architecture.docs.GeneratedList.Row;
import io.althing.cli.CommandHelp;
import io.althing.server.config.EtcdOnlyFlags;
import io.althing.server.config.ProtocolFlags;
import io.althing.server.config.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Reads flags and commands from their parsers, and metrics from a running member.
final class ProgramLists {
    private ProgramLists() {}

    static GeneratedList serveFlags() {
        List<Row> rows = new ArrayList<>();
        for (Setting each : Setting.values()) {
            rows.add(flag(each.flag, each.defaultValue, each.help));
        }
        for (ProtocolFlags.Flag each : ProtocolFlags.all()) {
            rows.add(flag(
                    each.name(), each.setting().defaultValue(), each.setting().description()));
        }
        return new GeneratedList("| flag | default | meaning |\n|---|---|---|", rows, "");
    }

    private static Row flag(String name, String defaultValue, String meaning) {
        return Row.of("--" + name, code("--" + name), code(defaultValue), withFlagsAsCode(meaning));
    }

    static GeneratedList etcdFlags() {
        List<Row> rows = EtcdOnlyFlags.all().stream()
                .map(flag -> Row.of(
                        "--" + flag.name(),
                        code("--" + flag.name()),
                        flag.refusal().isEmpty() ? "none" : "refused: " + withFlagsAsCode(flag.refusal())))
                .toList();
        return new GeneratedList("| flag | effect |\n|---|---|", rows, "");
    }

    /// In the help text, a flag with its value is followed by lines that are indented further.
    static GeneratedList agentFlags(String usage) {
        List<Row> rows = Pattern.compile("(?m)^ +(--[a-z-]+)( [A-Z]\\S*)?(.*(?:\\n {8,}.*)*)")
                .matcher(usage)
                .results()
                .map(flag -> Row.of(
                        flag.group(1),
                        code(flag.group(1) + (flag.group(2) == null ? "" : flag.group(2))),
                        withFlagsAsCode(flag.group(3).strip().replaceAll("\\s+", " "))))
                .toList();
        return new GeneratedList("| flag | meaning |\n|---|---|", rows, "");
    }

    static GeneratedList commands() {
        List<Row> rows = new ArrayList<>();
        Ctl ctl = Ctl.withoutCluster();
        addCommands(ctl.cli().commands(), new CommandHelp(ctl.terminal()), rows);
        return new GeneratedList("| command | purpose | options |\n|---|---|---|", rows, "");
    }

    private static void addCommands(CommandLine command, CommandHelp help, List<Row> rows) {
        CommandSpec spec = command.getCommandSpec();
        if (spec.userObject() instanceof Callable<?>) {
            String name = spec.qualifiedName().substring("althing ctl ".length());
            String parameters = spec.positionalParameters().stream()
                    .map(each -> " "
                            + (each.required() || each.hideParamSyntax()
                                    ? each.paramLabel()
                                    : "[" + each.paramLabel() + "]"))
                    .collect(Collectors.joining());
            String options = help.ownOptions(spec).stream()
                    .filter(option -> !option.hidden())
                    .map(option -> code(option.longestName()))
                    .collect(Collectors.joining(" "));
            String purpose = spec.usageMessage().description()[0].split("(?<=\\.) ", 2)[0];
            rows.add(Row.of(name, code(name + parameters), withFlagsAsCode(purpose), options));
        }
        command.getSubcommands().values().stream().distinct().forEach(each -> addCommands(each, help, rows));
    }

    /// @param backups an empty folder. A member has the metrics of backups only if it writes
    ///     backups
    static GeneratedList metrics(Path backups) throws IOException {
        String page;
        try (DocsMember member = new DocsMember("--backup-to=" + backups);
                InputStream in = member.endpoint().resolve("/metrics").toURL().openStream()) {
            page = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        List<Row> rows = Pattern.compile("(?m)^# HELP (\\w+) (.*)\\n# TYPE \\w+ (\\w+)")
                .matcher(page)
                .results()
                .map(family -> Row.of(
                        family.group(1), code(family.group(1)), family.group(3), withFlagsAsCode(family.group(2))))
                // Those of the process depend on the operating system.
                .filter(row -> row.name().matches("(althing|etcd|grpc)_.*"))
                .sorted(Comparator.comparing(Row::name))
                .toList();
        return new GeneratedList("| metric | type | meaning |\n|---|---|---|", rows, "labels, and what to do");
    }

    private static String code(String text) {
        return text.isEmpty() ? "" : "`" + text + "`";
    }

    private static String withFlagsAsCode(String text) {
        return text.contains("`") ? text : text.replaceAll("(?<![\\w-])--[a-z][a-z0-9-]*", "`$0`");
    }
}
