package io.althing.access;

/// The callers of the matrix. Each user has the role of its own name, except for the victim, who has root.
enum Client {
    ANONYMOUS(""),
    WITHOUT_RIGHTS("idle"),
    /// Has all rights on the names that begin with `other`.
    OTHER_TEAM("other"),
    VICTIM("hiddenapp");

    static final String PASSWORD = "password";

    final String user;

    Client(String user) {
        this.user = user;
    }

    String role() {
        return this == VICTIM ? "root" : user;
    }
}
