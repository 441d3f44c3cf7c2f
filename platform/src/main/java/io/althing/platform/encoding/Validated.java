package io.althing.platform.encoding;

/// Implemented by a record whose content must be validated. When a request is encoded, [#validate]
/// is called on each such record in it, the innermost first. So an invalid request is never
/// proposed.
///
/// Do not validate in the constructor of a stored record. Constructors also run when stored data is
/// decoded, so a rule that a later build tightens would stop every member.
public interface Validated {
    /// Checks the record's content.
    ///
    /// @throws IllegalArgumentException if the content is invalid. The client gets the message, so
    ///     it should name the limit
    /// @throws io.althing.platform.state.RefusalException instead, if clients need a
    ///     machine-readable reason
    void validate();
}
