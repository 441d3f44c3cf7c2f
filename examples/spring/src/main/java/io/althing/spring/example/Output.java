package io.althing.spring.example;

/// The output of an instance, for readers and for tests.
interface Output {
    String instance();

    void say(String what);
}
