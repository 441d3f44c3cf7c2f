package io.althing.format.hcl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.format.hcl.eval.Bindings;
import io.althing.format.hcl.eval.Evaluator;
import io.althing.format.hcl.eval.TypeConstraints;
import io.althing.format.hcl.syntax.Block;
import io.althing.format.hcl.syntax.Body;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.syntax.HclParser;
import io.althing.format.hcl.syntax.Reference;
import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// What the comparison with OpenTofu's console cannot show: errors, unknown values and limits.
class LanguageTest {
    private final Diagnostics errors = new Diagnostics();

    private Expr parse(String text) {
        return HclParser.parseExpression("a.tf", text, errors);
    }

    private Value evaluate(String text) {
        return new Evaluator(Bindings.NONE, Path.of(""))
                .with("later", Value.unknown(Type.STRING))
                .with("secret", Value.of("hunter2").asSensitive())
                .planning(true)
                .evaluate(parse(text), errors);
    }

    @Test
    void allSyntaxErrorsAreReportedWithTheirLines() {
        Body body = HclParser.parse("a.tf", """
                a = = 1
                block "x" {
                  b = [1 2,
                    3]
                  c = "open
                  d = 1
                  d = 2
                }
                e = 1 f = 2
                last { g = 1 }
                """, errors);
        assertThat(errors.all()).extracting(error -> error.at().line()).containsExactly(1, 3, 5, 7, 9);
        assertThat(errors.all().getFirst()).hasToString("a.tf:1:5: expected an expression, found '='");
        assertThat(body.blocks()).extracting(Block::type).containsExactly("block", "last");
    }

    @Test
    void allErrorsOfAnExpressionAreReported() {
        evaluate("[1 + \"a\",\n nothing(1),\n {}.a]");
        assertThat(errors.all()).extracting(error -> error.at().line()).containsExactly(1, 2, 3);
    }

    @Test
    void deepTextsAreRefused() {
        for (String piece : List.of("(", "[", "{a=", "\"${", "-", "1+", "a.", "a[*]", "f(", "1?1:", "\"%{if 1}${")) {
            var found = new Diagnostics();
            HclParser.parse(
                    "a.tf", "a = " + (piece.equals("a[*]") ? "a" + "[*]".repeat(10_000) : piece.repeat(10_000)), found);
            assertThat(found.all().toString()).as(piece).contains("levels of nesting");
        }
        HclParser.parse("a.tf", "a {\n".repeat(10_000), errors);
        assertThat(errors.all().toString()).contains("levels of nesting");
    }

    @Test
    void randomTextsGiveDiagnosticsAndNoException() {
        String[] pieces =
                "a|=|\n| |{|}|[|]|(|)|\"|${|%{|~|if |for |in |endif|<<-E\n|E\n|1|.|*|,|:|?|\\|#|/*|...|=>|-|null"
                        .split("\\|");
        var random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            String text = "a = "
                    + random.ints(random.nextInt(12), 0, pieces.length)
                            .mapToObj(n -> pieces[n])
                            .collect(Collectors.joining());
            var found = new Diagnostics();
            Body body = HclParser.parse("a.tf", text, found);
            assertThat(found.hasErrors() || !body.attributes().isEmpty())
                    .as(text)
                    .isTrue();
            body.attributes().forEach(attribute -> Evaluator.constant(attribute.expression(), found));
        }
    }

    @Test
    void unknownValuesSpreadOnlyAsFarAsNeeded() {
        for (String text : List.of(
                "\"a${later}\"",
                "later == \"a\"",
                "try(later, 1)",
                "timestamp()",
                "length(toset([later, \"a\"]))",
                "[for x in [1] : x if later == \"\"]",
                "{ (later) = 1 }",
                "jsonencode([later])",
                "coalesce(later, \"a\")")) {
            assertThat(evaluate(text).isKnown()).as(text).isFalse();
        }
        assertThat(evaluate(
                        "[length([later]), keys(merge({ a = later }, { b = 1 })), false && later, true ? 1 : later]"))
                .hasToString("[1, [\"a\", \"b\"], false, \"1\"]");
        assertThat(errors.all()).isEmpty();
    }

    @Test
    void whatIsKnownAboutAnUnknownValueDecidesComparisons() {
        for (String text : List.of(
                "upper(later) != null",
                "\"ab-${later}\" != \"\"",
                "startswith(format(\"ab-%s\", later), \"ab\")",
                "(later == \"\" ? 1 : 2) > 0",
                "length(later == \"\" ? tolist([1]) : tolist([1, 2])) != 0",
                "[later] != []",
                "lookup({ a = later, b = true }, \"b\")",
                "contains([later, \"a\"], \"a\")")) {
            assertThat(evaluate(text)).as(text).isEqualTo(Value.TRUE);
        }
    }

    /// Whatever an expression yields while a value is unknown must still hold once it is known.
    @Test
    void resultsDuringThePlanAgreeWithResultsDuringTheApply() {
        List<String> values = List.of(
                "null",
                "\"\"",
                "\"a-\"",
                "\"a-b\"",
                "\"e\"",
                "0",
                "-1",
                "2",
                "later",
                "upper(later)",
                "\"a-${later}\"",
                "\"e${later}\"",
                "format(\"a-%s\", later)",
                "tostring(later)",
                "length(later)",
                "-length(later)",
                "(later == \"b\" ? 0 : 2)",
                "-(later == \"b\" ? 1 : 2)",
                "(later == \"b\" ? null : 2)",
                "coalesce(later == \"b\" ? null : 2, 0)",
                "element([later], 0)",
                "coalesce(later == \"\" ? \"\" : \"a-\", \"e\")",
                "length(toset([later, \"b\"]))",
                "[later]",
                "[\"b\"]",
                "tolist([later])",
                "toset([later, \"b\"])",
                "toset([\"b\"])");
        for (String form : List.of("%s == %s", "%s > %s", "%s <= %s", "startswith(%s, %s)", "contains([%s], %s)")) {
            for (String left : values) {
                values.forEach(right -> assertPlanHolds(form.formatted(left, right)));
            }
        }
    }

    private void assertPlanHolds(String text) {
        Value planned = evaluate(text);
        if (planned.isKnown()) {
            for (Value later : List.of(Value.nullOf(Type.STRING), Value.of(""), Value.of("b"), Value.of("\u0301"))) {
                var failures = new Diagnostics();
                Value applied = new Evaluator(Bindings.NONE, Path.of(""))
                        .with("later", later)
                        .evaluate(parse(text), failures);
                assertThat(failures.hasErrors() ? planned : applied)
                        .as("%s with %s", text, later)
                        .isEqualTo(planned);
            }
        }
    }

    @Test
    void sensitiveValuesAppearInNoResultOrError() {
        Value results = evaluate("""
                ["a${secret}", upper(secret), { (secret) = 1 }, [for c in split(",", secret) : c], toset([secret]),
                 jsonencode({ a = secret }), zipmap([secret], [1]), keys({ (secret) = 1 }),
                 flatten([split(",", secret)]),
                 templatestring("$${a}", { a = secret }), {}[secret], tonumber(secret), file(secret),
                 lookup({}, secret),
                 cidrhost(secret, 1), { for s in [secret, secret] : s => 1 }, format("%d", secret), try(secret, 1)]""");
        assertThat(errors.all()).hasSize(7);
        assertThat((results + " " + errors.all()).toLowerCase(Locale.ROOT)).doesNotContain("hunter2");
    }

    @Test
    void tryDoesNotHideWhatIsOutsideTheSubset() {
        evaluate("try(bcrypt(\"a\"), \"fallback\")");
        assertThat(errors.all())
                .singleElement()
                .asString()
                .startsWith("a.tf:1:5: the function bcrypt is not supported");
    }

    @Test
    void yamlThatCouldBeMisreadIsRefused() {
        evaluate("[yamldecode(\"!!int '1'\"), yamldecode(\"a: .inf\")]");
        assertThat(errors.all()).hasSize(2).allMatch(error -> error.message().contains("not supported"));
    }

    @Test
    void yamlNumbersDatesAndCharactersHaveOpenTofusResults() {
        assertThat(evaluate("yamldecode(\"[0644, 0o17, 0x1F, 1_000, 2030-1-2, 2030-02-30, !!str 1]\")"))
                .hasToString("[644, 15, 31, \"1_000\", \"2030-01-02T00:00:00Z\", \"2030-02-30\", \"1\"]");
        assertThat(evaluate("yamlencode({ a = \"你，好\", b = \"😀\\u001b\" })"))
                .isEqualTo(Value.of("\"a\": \"你，好\"\n\"b\": \"\\U0001F600\\e\"\n"));
    }

    @Test
    void yamlWithoutADocumentIsAnErrorThatTryCatches() {
        assertThat(evaluate("[try(yamldecode(\"\"), {}), can(yamldecode(\"# only\")), can(yamldecode(\"---\"))]"))
                .hasToString("[{}, false, true]");
    }

    @Test
    void referencesLeaveOutTheVariablesOfLoops() {
        assertThat(Reference.in(parse("[for k, v in v.list[0] : \"${k}${v.a}${x.y[\"a b\"][z.i]}\" if m.n[*].id]")))
                .hasToString("[v.list[0], x.y[\"a b\"], z.i, m.n]");
    }

    @Test
    void optionalAttributesGetTheirDefaults() {
        Type type = TypeConstraints.parse(
                parse("list(object({ a = string, b = optional(object({ c = optional(number, 80) }), {}) }))"), errors);
        assertThat(Coercion.convert(evaluate("[{ a = 1 }, { a = \"x\", b = { c = \"2\" } }]"), type))
                .hasToString("[{a=\"1\", b={c=80}}, {a=\"x\", b={c=2}}]");
        assertThatThrownBy(() -> Coercion.convert(evaluate("[{}]"), type))
                .hasMessage("element 0: the attribute \"a\" is required");
    }
}
