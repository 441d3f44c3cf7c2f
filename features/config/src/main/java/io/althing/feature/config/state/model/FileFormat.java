package io.althing.feature.config.state.model;

/// The syntax of a file.
public enum FileFormat {
    /// Java properties. Only these have items: a namespace inherits single ones, and a canary
    /// changes single ones.
    PROPERTIES,
    YAML,
    JSON,
    TOML,
    XML,
    HTML,
    TEXT
}
