package io.althing.feature.config.service;

import dev.harrel.jsonschema.EvaluationContext;
import dev.harrel.jsonschema.Evaluator;
import dev.harrel.jsonschema.EvaluatorFactory;
import dev.harrel.jsonschema.JsonNode;
import dev.harrel.jsonschema.SchemaParsingContext;
import io.althing.platform.program.Regex;
import io.althing.platform.program.Steps;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Creates evaluators for the keywords of a JSON Schema that charge their work to a budget. Without
/// a budget, a short schema could take years: through references that double at each level, or
/// through some regular expressions in the JDK's engine. Each instance serves one validation.
final class SchemaKeywords implements EvaluatorFactory {
    /// The base cost of evaluating one keyword. The library keeps a record with a path for each
    /// evaluation, so this cost bounds memory too.
    private static final int EVALUATION_STEPS = 100;

    private static final int STEPS_PER_LEVEL = 20;

    /// The keywords that compare whole values, including everything nested in them.
    private static final Set<String> DEEP = Set.of("const", "enum", "uniqueItems");

    private static final Pattern UNICODE_ESCAPE = Pattern.compile("(\\\\\\\\)|\\\\u(\\p{XDigit}{4})");

    private final Steps steps;
    private final Map<String, Regex> compiled = new HashMap<>();
    private int depth;

    /// The number of evaluations so far. The `unevaluated...` keywords examine the results of all
    /// earlier evaluations, so their cost depends on it.
    private long evaluations;

    SchemaKeywords(Steps steps) {
        this.steps = steps;
    }

    @Override
    public Optional<Evaluator> create(SchemaParsingContext context, String keyword, JsonNode rule) {
        Optional<Evaluator> evaluator;
        if (keyword.equals("pattern") && rule.isString()) {
            evaluator = Optional.of(new PatternEvaluator(rule));
        } else if (keyword.equals("patternProperties") && rule.isObject()) {
            evaluator = Optional.of(new PatternPropertiesEvaluator(context, rule));
        } else {
            evaluator = context.getDialect().getEvaluatorFactory().create(context, keyword, rule);
        }
        return evaluator.map(each -> new Counted(each, keyword, sizeOf(rule, DEEP.contains(keyword))));
    }

    /// Compiles a regular expression. It first translates JavaScript's Unicode escapes, which
    /// schemas use, into the syntax of [Regex].
    private Regex regex(String text) {
        String spelled = UNICODE_ESCAPE.matcher(text).replaceAll(found -> found.group(1) == null ? "\\\\x{$2}" : "$1");
        return compiled.computeIfAbsent(spelled, _ -> Regex.compile(spelled, steps));
    }

    private static long sizeOf(JsonNode node, boolean isDeep) {
        if (node.isString()) {
            return 1L + node.asString().length();
        }
        Collection<JsonNode> parts =
                node.isObject() ? node.asObject().values() : node.isArray() ? node.asArray() : List.of();
        return 10L * (1 + parts.size())
                + (isDeep ? parts.stream().mapToLong(each -> sizeOf(each, true)).sum() : 0);
    }

    private final class Counted implements Evaluator {
        private final Evaluator evaluator;
        private final String keyword;
        private final long ruleSize;

        Counted(Evaluator evaluator, String keyword, long ruleSize) {
            this.evaluator = evaluator;
            this.keyword = keyword;
            this.ruleSize = ruleSize;
        }

        @Override
        public Result evaluate(EvaluationContext context, JsonNode node) {
            // Charge more than linear work for `uniqueItems`, because an attacker can make hashes collide.
            long comparisons = keyword.equals("uniqueItems") && node.isArray()
                    ? 1 + node.asArray().size() / 100
                    : 1;
            long earlier = keyword.startsWith("unevaluated") ? evaluations / 10 : 0;
            steps.charge(EVALUATION_STEPS
                    + (long) STEPS_PER_LEVEL * depth
                    + ruleSize
                    + earlier
                    + comparisons * sizeOf(node, DEEP.contains(keyword)));
            evaluations++;
            depth++;
            try {
                return evaluator.evaluate(context, node);
            } finally {
                depth--;
            }
        }

        @Override
        public int getOrder() {
            return evaluator.getOrder();
        }
    }

    private final class PatternEvaluator implements Evaluator {
        private final Regex pattern;

        PatternEvaluator(JsonNode rule) {
            this.pattern = regex(rule.asString());
        }

        @Override
        public Result evaluate(EvaluationContext context, JsonNode node) {
            return !node.isString() || pattern.isFoundIn(node.asString(), steps)
                    ? Result.success()
                    : Result.failure("does not match the regular expression " + pattern);
        }
    }

    private final class PatternPropertiesEvaluator implements Evaluator {
        /// The URI of the subschema for each pattern of member names.
        private final Map<Regex, String> rules = new LinkedHashMap<>();

        PatternPropertiesEvaluator(SchemaParsingContext context, JsonNode all) {
            all.asObject().forEach((name, rule) -> rules.put(regex(name), context.getAbsoluteUri(rule)));
        }

        /// Validates the members whose names match a pattern. The result contains these names,
        /// because `additionalProperties` needs them.
        @Override
        public Result evaluate(EvaluationContext context, JsonNode node) {
            if (!node.isObject()) {
                return Result.success();
            }
            var matching = new HashSet<String>();
            boolean isValid = true;
            for (Map.Entry<String, JsonNode> member : node.asObject().entrySet()) {
                for (Map.Entry<Regex, String> rule : rules.entrySet()) {
                    if (rule.getKey().isFoundIn(member.getKey(), steps)) {
                        matching.add(member.getKey());
                        isValid &= context.resolveInternalRefAndValidate(rule.getValue(), member.getValue());
                    }
                }
            }
            return isValid ? Result.success(matching) : Result.failure();
        }
    }
}
