package io.althing.protocol.apollo.http;

import io.althing.format.json.JsonRecords;
import io.althing.store.data.Bytes;

/// An HTTP response whose body is already encoded.
///
/// @param contentType the content type, or an empty string if there is no body
public record ApolloResponse(int status, String contentType, Bytes body) {

    /// A successful response without a body.
    public static final ApolloResponse OK = new ApolloResponse(200, "", Bytes.EMPTY);

    /// The response that tells a client that its state is up to date.
    public static final ApolloResponse NOT_MODIFIED = new ApolloResponse(304, "", Bytes.EMPTY);

    public static ApolloResponse json(Object value) {
        return json(200, value);
    }

    public static ApolloResponse json(int status, Object value) {
        return new ApolloResponse(status, "application/json;charset=UTF-8", Bytes.utf8(JsonRecords.write(value)));
    }

    /// Returns a successful response with a text in UTF-8.
    ///
    /// @param type the content type without a character set, such as `text/plain`
    public static ApolloResponse text(String type, String text) {
        return new ApolloResponse(200, type + ";charset=UTF-8", Bytes.utf8(text));
    }
}
