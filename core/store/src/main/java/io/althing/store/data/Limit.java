package io.althing.store.data;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a constant as a limit that a client can meet. The table in `docs/reference/limits.md` is made from these
/// constants, whose type is `int`, `long` or [java.time.Duration]:
///
/// ```java
/// @Limit(of = "body of a message", per = REQUEST, unit = BYTES)
/// static final int BODY_MAX = 1 << 20;
/// ```
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Limit {
    /// Says what is limited, in words that a user knows. Do not begin with an article.
    String of();

    /// Says whose use the limit counts.
    Per per();

    /// Whether the code applies this limit through [io.althing.store.share], so that one owner
    /// cannot lock out the others. A limit of the cluster needs either this or [#unshared].
    boolean shared() default false;

    /// Says why a limit of the cluster has no fair shares.
    String unshared() default "";

    /// The unit of the constant. It is not needed if the constant is a duration.
    Unit unit() default Unit.COUNT;

    /// Says what happens when a client exceeds the limit.
    String beyond() default "refused";

    /// Says why it changes no result and removes no evidence that this limit displaces older items.
    /// A limit on a number or a size needs this reason if it does not refuse, but deletes.
    String harmless() default "";

    /// The command-line flag that changes the limit, if the constant is only the default value.
    String flag() default "";

    /// Whose use a limit counts.
    enum Per {
        /// One request or response, or a value in it.
        REQUEST,
        /// One connection, stream or client address.
        CONNECTION,
        /// One team or user, or one thing that it owns, such as a topic or a session.
        OWNER,
        /// All owners together, in the whole cluster or at one member or agent.
        CLUSTER
    }

    /// What the number counts.
    enum Unit {
        COUNT,
        BYTES,
        CHARACTERS,
        MILLISECONDS,
        SECONDS
    }
}
