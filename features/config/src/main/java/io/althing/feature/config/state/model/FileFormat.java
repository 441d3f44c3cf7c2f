package io.althing.feature.config.state.model;

/// The syntax of a file.
public enum FileFormat {
    /// Java properties. Only this format is divided into items, which a namespace can inherit and a
    /// canary can change one by one.
    PROPERTIES,
    YAML,
    JSON,
    TOML,
    XML,
    HTML,
    TEXT
}
