package io.althing.feature.config.state.model;

/// Ordinals are on disk: constants are only ever added at the end.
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
