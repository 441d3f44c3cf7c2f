package io.althing.protocol.apollo.http;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.althing.store.data.Bytes;

/// An encoded response.
///
/// @param contentType empty without a body
public record ApolloResponse(int status, String contentType, Bytes body) {
    static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();

    /// A success without a result.
    public static final ApolloResponse OK = new ApolloResponse(200, "", Bytes.EMPTY);

    /// The client has the current state.
    public static final ApolloResponse NOT_MODIFIED = new ApolloResponse(304, "", Bytes.EMPTY);

    public static ApolloResponse json(Object value) {
        return json(200, value);
    }

    public static ApolloResponse json(int status, Object value) {
        return new ApolloResponse(status, "application/json;charset=UTF-8", Bytes.utf8(GSON.toJson(value)));
    }

    /// @param type without the character set, such as `text/plain`
    public static ApolloResponse text(String type, String text) {
        return new ApolloResponse(200, type + ";charset=UTF-8", Bytes.utf8(text));
    }
}
