package io.althing.store.cluster;

/// Describes an administrative action for the audit log. The member that received the request
/// writes the text, so it does not depend on the version of the program that applies or reads it.
/// It contains no secrets and no stored values.
///
/// @param type a fixed name that programs can match, such as `user.add` or `member.remove`
/// @param subject the user, role or member that the action affects
/// @param detail further information; may be empty
public record AuditAction(String type, String subject, String detail) {
    /// The maximum length of the subject and of the detail. Longer texts are truncated.
    static final int CHARS_MAX = 1024;

    /// The type of the record for a request that was refused for a missing permission.
    public static final String REFUSED = "request.refused";

    /// The type of the record for a wrong password, token or signature. It has no user. Members
    /// propose it only from feature level 2 on.
    public static final String LOGIN_FAILED = "login.failed";

    public AuditAction {
        subject = cut(subject);
        detail = cut(detail);
    }

    public boolean isRefusal() {
        return type.equals(REFUSED) || isFailedLogin();
    }

    public boolean isFailedLogin() {
        return type.equals(LOGIN_FAILED);
    }

    private static String cut(String text) {
        return text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX - 1) + "…";
    }
}
