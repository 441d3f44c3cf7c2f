package io.althing.fuzz.ports;

/// What the member has responded to a request.
record Reply(Kind kind, String text) {
    static final Reply NONE = new Reply(Kind.NOT_HANDLED, "");

    enum Kind {
        SUCCESS,
        /// The request was understood, and its content was refused.
        ERROR,
        /// The caller lacks a login or a permission.
        DENIED,
        /// There is no response, or the request had no route or could not be parsed.
        NOT_HANDLED
    }

    static Reply of(boolean isSuccess, boolean isDenied, String text) {
        return new Reply(isSuccess ? Kind.SUCCESS : isDenied ? Kind.DENIED : Kind.ERROR, text);
    }
}
