package io.althing.protocol.consul.filter;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.althing.platform.program.Steps;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import java.util.function.Predicate;

/// Selects those objects of a result that a client wants. It compares the fields of the JSON that
/// the client would receive.
public final class Filter {
    private final Expression expression;

    private Filter(Expression expression) {
        this.expression = expression;
    }

    /// The filter of a request, or one that accepts everything.
    ///
    /// @throws ApiException if the expression is not valid
    public static Filter of(ApiCall call) {
        return parse(call.parameter("filter"));
    }

    /// @param text blank for the filter that accepts everything
    /// @throws ApiException if the expression is not valid
    public static Filter parse(String text) {
        return new Filter(text.isBlank() ? (_, _) -> true : new ExpressionParser(text).parse());
    }

    /// Returns the test for the objects of one result, whose steps are limited together. It throws an
    /// [ApiException] if the expression does not fit an object, such as for an unknown field.
    public Predicate<JsonElement> forOneResult() {
        var steps = new Steps("the filter");
        return object -> expression.test(object, steps);
    }

    public JsonArray apply(Iterable<? extends JsonElement> objects) {
        var accepted = new JsonArray();
        var filter = forOneResult();
        for (JsonElement object : objects) {
            if (filter.test(object)) {
                accepted.add(object);
            }
        }
        return accepted;
    }

    /// Selects by the values of an object, whose names are data.
    public JsonObject applyToValues(JsonObject objects) {
        var accepted = new JsonObject();
        var filter = forOneResult();
        objects.asMap().forEach((name, object) -> {
            if (filter.test(object)) {
                accepted.add(name, object);
            }
        });
        return accepted;
    }
}
