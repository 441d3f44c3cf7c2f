package io.althing.cli.diagnostics;

/// The result of one check of `doctor`.
///
/// @param subject what was checked, such as a member's name or `cluster`
/// @param advice what to do about the problem; empty if there is no problem
public record Finding(Grade grade, String check, String subject, String text, String advice) {
    /// The severity of a finding, from best to worst.
    public enum Grade {
        OK,
        /// The check could not be made.
        UNKNOWN,
        WARNING,
        FAILED
    }

    static Finding ok(String check, String subject, String text) {
        return new Finding(Grade.OK, check, subject, text, "");
    }

    static Finding unknown(String check, String subject, String text, String advice) {
        return new Finding(Grade.UNKNOWN, check, subject, text, advice);
    }

    static Finding warning(String check, String subject, String text, String advice) {
        return new Finding(Grade.WARNING, check, subject, text, advice);
    }

    static Finding failed(String check, String subject, String text, String advice) {
        return new Finding(Grade.FAILED, check, subject, text, advice);
    }
}
