package io.althing.platform.encoding;

/// A record whose content has limits. The encoding of a request checks each such record in it, the
/// innermost first, so nothing invalid is proposed.
///
/// Constructors of stored records must not check anything: they also run when stored data is
/// decoded, and a rule that a later build tightens would then stop every member.
public interface Validated {
    /// @throws IllegalArgumentException that names the limit; the client gets its message
    /// @throws io.althing.platform.state.RefusalException instead, if clients need a reason
    void validate();
}
