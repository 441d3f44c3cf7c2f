package io.althing.stacks.scope;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.eval.Evaluator;
import io.althing.format.hcl.syntax.Body;
import io.althing.format.hcl.syntax.HclParser;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import io.althing.stacks.StackException;
import io.althing.stacks.config.ModuleConfig;
import io.althing.stacks.config.StackConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the values of the root module's variables.
public final class RootVariables {
    private RootVariables() {}

    /// Reads the variables from these sources, where a later source overrides an earlier one:
    /// `TF_VAR_` environment variables, `terraform.tfvars`, `*.auto.tfvars`, `files`, and `given`.
    public static Map<String, Value> read(
            StackConfig configuration,
            Map<String, String> environment,
            List<Path> files,
            Map<String, String> given,
            Diagnostics errors) {
        Map<String, ModuleConfig.InputVariable> declared = configuration.root().variables();
        Map<String, Value> values = new HashMap<>();
        declared.forEach((name, variable) -> Optional.ofNullable(environment.get("TF_VAR_" + name))
                .ifPresent(text -> values.put(name, parse(variable, text, errors))));
        try {
            for (Path file : Stream.concat(automatic(configuration.folder()).stream(), files.stream())
                    .toList()) {
                values.putAll(read(file, errors));
            }
        } catch (IOException e) {
            throw new StackException("cannot read a file of variables: " + e);
        }
        given.forEach((name, text) -> {
            ModuleConfig.InputVariable variable = declared.get(name);
            if (variable == null) {
                errors.error(new Location("--var", 1, 1), "var." + name + " is not declared in the root module");
            } else {
                values.put(name, parse(variable, text, errors));
            }
        });
        declared.forEach((name, variable) -> {
            if (!values.containsKey(name) && variable.fallback().isEmpty()) {
                errors.error(
                        variable.at(),
                        "var." + name + " has no value; give one with --var, a .tfvars file or TF_VAR_" + name);
            }
        });
        return values;
    }

    private static List<Path> automatic(Path folder) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(file -> name(file).matches("(terraform|.+\\.auto)\\.tfvars(\\.json)?"))
                    .sorted(Comparator.<Path, Boolean>comparing(
                                    file -> name(file).contains(".auto."))
                            .thenComparing(RootVariables::name))
                    .toList();
        }
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    private static Map<String, Value> read(Path file, Diagnostics errors) throws IOException {
        String text = Files.readString(file);
        Map<String, Value> values = new HashMap<>();
        if (name(file).endsWith(".json")) {
            try {
                values.putAll(HclJson.infer(HclJson.parse(text)).entries());
            } catch (ValueException e) {
                errors.error(new Location(name(file), 1, 1), "the file must hold one JSON object");
            }
        } else {
            Body body = HclParser.parse(name(file), text, errors);
            body.attributes().forEach(each -> values.put(each.name(), Evaluator.constant(each.expression(), errors)));
            body.blocks()
                    .forEach(each -> errors.error(each.at(), "a file of variables has only lines like name = value"));
        }
        return values;
    }

    private static Value parse(ModuleConfig.InputVariable variable, String text, Diagnostics errors) {
        if (variable.takesText()) {
            return Value.of(text);
        }
        // Discard the parser's messages, because they can quote the text, which may be sensitive.
        Diagnostics hidden = new Diagnostics();
        Value value = Evaluator.constant(HclParser.parseExpression(variable.name(), text, hidden), hidden);
        if (hidden.hasErrors()) {
            errors.error(
                    variable.at(), "the text for var." + variable.name() + " is no constant like [\"a\"] or { a = 1 }");
        }
        return value;
    }
}
