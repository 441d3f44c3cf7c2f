package io.althing.protocol.consul.filter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonTrees;
import io.althing.platform.program.Steps;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import java.util.function.Predicate;

/// Selects the objects of a result that match the client's `filter` expression. The expression is
/// evaluated on the JSON that the client would receive.
public final class Filter {
    private final Expression expression;

    private Filter(Expression expression) {
        this.expression = expression;
    }

    /// Parses the parameter `filter` of a request. Without the parameter, the filter accepts
    /// everything.
    ///
    /// @throws ApiException if the expression is not valid
    public static Filter of(ApiCall call) {
        return parse(call.parameter("filter"));
    }

    /// Parses a filter expression. A blank text gives a filter that accepts everything.
    ///
    /// @throws ApiException if the expression is not valid
    public static Filter parse(String text) {
        return new Filter(text.isBlank() ? (_, _) -> true : new ExpressionParser(text).parse());
    }

    /// Returns a predicate for the objects of one result. All its calls share one step limit. It
    /// throws an [ApiException] if the expression cannot be applied to an object, for example
    /// because a field is unknown.
    public Predicate<JsonNode> forOneResult() {
        var steps = new Steps("the filter");
        return object -> expression.test(object, steps);
    }

    public ArrayNode apply(Iterable<? extends JsonNode> objects) {
        var accepted = JsonTrees.array();
        var filter = forOneResult();
        for (JsonNode object : objects) {
            if (filter.test(object)) {
                accepted.add(object);
            }
        }
        return accepted;
    }

    /// Treats a JSON object as a map, and returns the entries whose values match the filter.
    public ObjectNode applyToValues(ObjectNode objects) {
        var accepted = JsonTrees.object();
        var filter = forOneResult();
        objects.forEachEntry((name, object) -> {
            if (filter.test(object)) {
                accepted.set(name, object);
            }
        });
        return accepted;
    }
}
