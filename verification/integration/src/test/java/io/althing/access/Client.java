package io.althing.access;

/// The callers of the matrix. Each user has one role.
enum Client {
    ANONYMOUS(""),
    WITHOUT_RIGHTS("idle"),
    /// Has all rights on the names that begin with `other`.
    OTHER_TEAM("other"),
    VICTIM("hiddenapp"),
    // These users exist only in a [TeamRun].
    BANK("bank-hiddenapp"),
    WITHOUT_TEAM("shopbank-hiddenapp"),
    SHOP_WRITER("shop-hiddenapp"),
    SHOP_ADMIN("shop-admin");

    static final String PASSWORD = "password";

    final String user;

    Client(String user) {
        this.user = user;
    }

    String role() {
        return switch (this) {
            case VICTIM -> "root";
            case BANK -> "bank:admin";
            case SHOP_WRITER -> "shop:writer";
            case SHOP_ADMIN -> "shop:admin";
            default -> user;
        };
    }

    boolean isOfTeamRun() {
        return role().contains(":") || this == WITHOUT_TEAM;
    }

    boolean isOfShop() {
        return this == SHOP_WRITER || this == SHOP_ADMIN;
    }
}
