package io.althing.protocol.consul.query;

import io.althing.feature.consul.state.PreparedQuery;
import io.althing.platform.program.Regex;
import io.althing.platform.program.Steps;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Renders a query template for a requested name. It replaces `${name.full}`, `${name.prefix}`,
/// `${name.suffix}` and `${match(N)}` by parts of that name.
final class QueryTemplate {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^${}]*+)\\}");
    private static final Pattern GROUP = Pattern.compile("match\\((\\d{1,3})\\)");

    /// The steps charged for each inserted character. The cost is high, so that the step limit also
    /// keeps the result small.
    private static final int STEPS_PER_CHARACTER = 100;

    private final PreparedQuery query;
    private final String name;

    /// The groups that the template's regular expression captured from the name; empty if it does
    /// not match.
    private final List<String> groups;

    private final Steps steps = new Steps("the template");

    private QueryTemplate(PreparedQuery query, String name) {
        this.query = query;
        this.name = name;
        String regexp = query.template().regexp();
        groups = regexp.isEmpty() ? List.of() : Regex.compile(regexp, steps).groupsIn(name, steps);
    }

    /// Renders a template for a name. A query that is not a template is returned unchanged.
    static PreparedQuery render(PreparedQuery query, String name) {
        return query.template().matchesPrefix() ? new QueryTemplate(query, name).render() : query;
    }

    private PreparedQuery render() {
        var target = query.target();
        List<String> tags = render(target.tags());
        var rendered = new PreparedQuery.Target(
                render(target.service()),
                target.nearestDatacenters(),
                render(target.datacenters()),
                target.onlyPassing(),
                render(target.ignoredChecks()),
                render(target.near()),
                query.template().removesEmptyTags()
                        ? tags.stream().filter(tag -> !tag.isEmpty()).toList()
                        : tags,
                render(target.nodeMeta()),
                render(target.serviceMeta()));
        return new PreparedQuery(
                query.id(), query.name(), query.session(), query.token(), query.template(), rendered, query.dnsTtl());
    }

    private List<String> render(List<String> texts) {
        return texts.stream().map(this::render).toList();
    }

    private SortedMap<String, String> render(SortedMap<String, String> texts) {
        var rendered = new TreeMap<String, String>();
        texts.forEach((key, value) -> rendered.put(key, render(value)));
        return rendered;
    }

    private String render(String text) {
        return VARIABLE.matcher(text).replaceAll(this::value);
    }

    /// Returns the value of a variable, or an empty string if the variable is unknown.
    private String value(MatchResult variable) {
        String expression = variable.group(1).strip();
        var group = GROUP.matcher(expression);
        String value = switch (expression) {
            case "name.full" -> name;
            case "name.prefix" -> query.name();
            case "name.suffix" -> name.substring(query.name().length());
            default -> {
                int number = group.matches() ? Integer.parseInt(group.group(1)) : Integer.MAX_VALUE;
                yield number < groups.size() ? groups.get(number) : "";
            }
        };
        steps.charge(STEPS_PER_CHARACTER * (1L + value.length()));
        return Matcher.quoteReplacement(value);
    }
}
