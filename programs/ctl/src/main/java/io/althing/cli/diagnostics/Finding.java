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

    static Topic about(String check, String subject) {
        return new Topic(check, subject);
    }

    /// One check of one subject. It creates the possible findings.
    record Topic(String check, String subject) {
        Finding ok(String text) {
            return new Finding(Grade.OK, check, subject, text, "");
        }

        Finding unknown(String text, String advice) {
            return new Finding(Grade.UNKNOWN, check, subject, text, advice);
        }

        Finding warning(String text, String advice) {
            return new Finding(Grade.WARNING, check, subject, text, advice);
        }

        Finding failed(String text, String advice) {
            return new Finding(Grade.FAILED, check, subject, text, advice);
        }
    }
}
