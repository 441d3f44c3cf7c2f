package io.althing.compatibility.terraform.language;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.compatibility.terraform.TerraformProgram;
import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.eval.Bindings;
import io.althing.format.hcl.eval.Evaluator;
import io.althing.format.hcl.function.Builtins;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.syntax.HclParser;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.platform.differential.ListedDifferences;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each expression must have OpenTofu's value and type, or fail as it does there.
@Tag("extended")
class ExpressionOracleTest {
    private static final int EFFORT = Integer.getInteger("althing.effort", 1);
    private static final String TEMPLATE = "%{ for name in names ~}\n  - ${upper(name)}\n%{ endfor ~}\nend \\n $${x}\n";

    @TempDir
    Path folder;

    @Test
    void eachFunctionAndFormOfSyntaxEqualsOpenTofu() throws IOException {
        String text;
        try (InputStream in = requireNonNull(getClass().getResourceAsStream("/hcl/expressions.txt"))) {
            text = new String(in.readAllBytes(), UTF_8);
        }
        assertThat(Builtins.names()).allSatisfy(name -> assertThat(text).containsPattern("\\b" + name + "\\("));
        List<String> expressions = new ArrayList<>(text.lines().toList());
        expressions.add("<<EOT\n  a \\n ${1}\n\n EOT x\nEOT\n");
        expressions.add("<<-EOT\n    a\n\n      ${1}\n   \n    b\n  EOT\n");
        expressions.add("<<-EOT\n  %{ for x in [1, 2] ~}\n    v ${x}\n  %{ endfor ~}\n  end\n  EOT\n");
        expressions.add("<<-EOT\n  a\n  %{~ if true }\n  b\n  %{~ endif ~}\n\n  c\nEOT\n");
        expressions.add("{\n a = 1 # one\n\n b = [ // two\n 2, /* three */\n ]\n c = (1 +\n 2),\n}");
        assertThat(compare(expressions)).isEqualTo(expressions.size());
    }

    @Test
    void randomExpressionsEqualOpenTofu() throws IOException {
        for (int seed = 1; seed <= EFFORT; seed++) {
            assertThat(compare(Stream.generate(new RandomExpressions(seed)::next)
                            .limit(1000)
                            .toList()))
                    .isGreaterThan(950);
        }
    }

    @Test
    @Tag("thorough")
    void boundariesAndSmallLanguagesEqualOpenTofu() throws IOException {
        var expressions = new BoundaryExpressions(new Random(1));
        int count = 12_000 * EFFORT;
        assertThat(compare(Stream.generate(expressions::next).limit(count).toList()))
                .isGreaterThan(count * 9 / 10);
        assertThat(BoundaryExpressions.GRAMMAR.neverDrawn()).isEmpty();
    }

    /// Returns how many were compared; the others are refused as outside the subset.
    private int compare(List<String> expressions) throws IOException {
        var tofu = new TerraformProgram("tofu", folder);
        Files.writeString(Files.createDirectories(folder.resolve("d")).resolve("t.tftpl"), TEMPLATE);
        Map<String, Value> ours = new LinkedHashMap<>();
        for (String expression : expressions) {
            var errors = new Diagnostics();
            String guarded = "try([" + expression + "], \"fails\")";
            Expr parsed = HclParser.parseExpression("test", guarded, errors);
            assertThat(errors.all()).as(expression).isEmpty();
            Value value = new Evaluator(Bindings.NONE, folder).evaluate(parsed, errors);
            if (!errors.hasErrors()) {
                ours.put(guarded, value);
            }
        }
        tofu.write(
                "main.tf",
                "locals {\n all = [\n" + String.join(",\n", ours.keySet())
                        + "\n]\n}\noutput \"all\" {\n value = local.all\n sensitive = true\n}\n");
        JsonNode values = console(tofu);
        // The console prints types only as text, and the state has them as JSON.
        Files.deleteIfExists(folder.resolve("terraform.tfstate"));
        tofu.succeed("apply", "-auto-approve", "-no-color");
        List<Type> types = HclJson.decodeType(HclJson.parse(Files.readString(folder.resolve("terraform.tfstate")))
                        .at("/outputs/all/type"))
                .parts();
        List<String> differences = new ArrayList<>();
        int i = 0;
        for (var entry : ours.entrySet()) {
            String expected = HclJson.infer(values.get(i)) + " of " + types.get(i++);
            String actual = HclJson.infer(HclJson.encode(entry.getValue())) + " of "
                    + entry.getValue().type();
            if (!actual.equals(expected)) {
                differences.add("\n" + entry.getKey() + "\n  tofu " + expected + "\n  ours " + actual);
            }
        }
        var listed = ListedDifferences.read(getClass(), "/hcl/intended-differences.txt");
        differences.removeIf(listed::allows);
        System.out.print(listed);
        differences.forEach(System.out::print);
        assertThat(String.join("", differences)).isEmpty();
        return (int) expressions.stream()
                .filter(each -> ours.containsKey("try([" + each + "], \"fails\")"))
                .count();
    }

    private static JsonNode console(TerraformProgram tofu) throws IOException {
        TerraformProgram.Started console = tofu.start("console", "-no-color");
        try (OutputStream in = console.process().getOutputStream()) {
            in.write("nonsensitive(sensitive(base64encode(jsonencode(local.all))))\n".getBytes(UTF_8));
        }
        TerraformProgram.Outcome outcome = console.await();
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        String output = outcome.output()
                .lines()
                .filter(line -> line.startsWith("\""))
                .findFirst()
                .orElseThrow();
        return HclJson.parse(new String(Base64.getDecoder().decode(output.replace("\"", "")), UTF_8));
    }
}
