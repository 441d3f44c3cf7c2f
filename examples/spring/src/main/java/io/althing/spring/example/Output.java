package io.althing.spring.example;

/// Receives the messages of one application instance, so that they can be printed or checked by a
/// test.
interface Output {
    String instance();

    void say(String what);
}
