package io.althing.protocol.consul.filter;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;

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
        return new Filter(text.isBlank() ? _ -> true : new ExpressionParser(text).parse());
    }

    /// @throws ApiException if the expression does not fit the object, such as an unknown field
    public boolean accepts(JsonElement object) {
        return expression.test(object);
    }

    public JsonArray apply(Iterable<? extends JsonElement> objects) {
        var accepted = new JsonArray();
        for (JsonElement object : objects) {
            if (accepts(object)) {
                accepted.add(object);
            }
        }
        return accepted;
    }

    /// Selects by the values of an object, whose names are data.
    public JsonObject applyToValues(JsonObject objects) {
        var accepted = new JsonObject();
        objects.asMap().forEach((name, object) -> {
            if (accepts(object)) {
                accepted.add(name, object);
            }
        });
        return accepted;
    }
}
