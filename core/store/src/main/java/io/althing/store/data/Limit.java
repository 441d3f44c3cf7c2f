package io.althing.store.data;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a constant as a limit that a client can meet. The table in `docs/operate/limits.md` is made from these
/// constants, whose type is `int`, `long` or [java.time.Duration]:
///
/// ```java
/// @Limit(of = "body of a message", unit = BYTES, beyond = "the request is refused")
/// static final int BODY_MAX = 1 << 20;
/// ```
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Limit {
    /// What is limited, in a user's words, without an article at its beginning.
    String of();

    /// Not needed for a duration.
    Unit unit() default Unit.COUNT;

    /// What happens to a client that wants more.
    String beyond() default "refused";

    /// The flag that changes the limit, if the constant is its default.
    String flag() default "";

    /// What the number counts.
    enum Unit {
        COUNT,
        BYTES,
        CHARACTERS,
        MILLISECONDS,
        SECONDS
    }
}
