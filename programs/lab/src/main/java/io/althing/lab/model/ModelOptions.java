package io.althing.lab.model;

import java.util.Map;
import java.util.Objects;

/// The chosen values of all options of a model.
record ModelOptions(Map<String, Integer> values) {
    int get(String name) {
        return Objects.requireNonNull(values.get(name), name);
    }

    boolean isOn(String name) {
        return get(name) != 0;
    }
}
