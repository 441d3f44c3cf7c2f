package io.althing.feature.config.service;

import dev.harrel.jsonschema.EvaluationContext;
import dev.harrel.jsonschema.Evaluator;
import dev.harrel.jsonschema.EvaluatorFactory;
import dev.harrel.jsonschema.JsonNode;
import dev.harrel.jsonschema.SchemaParsingContext;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/// The regular expressions of a JSON Schema. Some, such as `a*a*a*a*a*a*$`, need hours for a short
/// text, so all searches of a check have a limit together.
final class SchemaPatterns {
    /// Several times the length of the longest file.
    private static final int STEPS_MAX = 10_000_000;

    private int steps;

    /// For one check.
    static EvaluatorFactory evaluators() {
        var patterns = new SchemaPatterns();
        // If a constructor refuses the schema, so does that of the library, which is next.
        return new EvaluatorFactory.Builder()
                .withKeyword("pattern", rule -> patterns.new OfText(rule))
                .withKeyword("patternProperties", (context, rules) -> patterns.new OfNames(context, rules))
                .build();
    }

    private boolean isFound(Pattern pattern, String text) {
        return pattern.matcher(new CountedText(text)).find();
    }

    private final class CountedText implements CharSequence {
        private final String text;

        CountedText(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            steps++;
            if (steps > STEPS_MAX) {
                throw new IllegalArgumentException(
                        "takes too long to check: a regular expression of its JSON Schema has too many repetitions");
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }

    private final class OfText implements Evaluator {
        private final Pattern pattern;

        OfText(JsonNode rule) {
            this.pattern = Pattern.compile(rule.asString());
        }

        @Override
        public Result evaluate(EvaluationContext context, JsonNode node) {
            return !node.isString() || isFound(pattern, node.asString())
                    ? Result.success()
                    : Result.failure("does not match the regular expression " + pattern);
        }
    }

    private final class OfNames implements Evaluator {
        /// The addresses of schemas.
        private final Map<Pattern, String> rules = new LinkedHashMap<>();

        OfNames(SchemaParsingContext context, JsonNode all) {
            all.asObject().forEach((name, rule) -> rules.put(Pattern.compile(name), context.getAbsoluteUri(rule)));
        }

        /// The result has the names that match, for `additionalProperties`.
        @Override
        public Result evaluate(EvaluationContext context, JsonNode node) {
            if (!node.isObject()) {
                return Result.success();
            }
            var matching = new HashSet<String>();
            boolean isValid = true;
            for (Map.Entry<String, JsonNode> member : node.asObject().entrySet()) {
                for (Map.Entry<Pattern, String> rule : rules.entrySet()) {
                    if (isFound(rule.getKey(), member.getKey())) {
                        matching.add(member.getKey());
                        isValid &= context.resolveInternalRefAndValidate(rule.getValue(), member.getValue());
                    }
                }
            }
            return isValid ? Result.success(matching) : Result.failure();
        }
    }
}
