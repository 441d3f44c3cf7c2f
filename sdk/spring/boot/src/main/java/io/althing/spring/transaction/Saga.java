package io.althing.spring.transaction;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// A bean whose methods are the steps of a saga. [Sagas] starts it:
///
/// ```java
/// @Component
/// @Saga("transfer")
/// class TransferSaga {
///     @Step(value = 1, undo = "giveBack")
///     Reply withdraw(Transfer transfer) { … }
///
///     void giveBack(Transfer transfer) { … }
///
///     @Step(value = 2, undo = "takeBack")
///     void deposit(Transfer transfer) { … }
///
///     void takeBack(Transfer transfer) { … }
/// }
/// ```
///
/// The last step needs an undo, too: it may take effect without a response, before the saga's time
/// is up.
///
/// The cluster calls the steps in any instance of the application, until each has succeeded or the
/// saga is undone. A method returns nothing if it is done, or a
/// [io.althing.client.transaction.Reply], which can also refuse. After an exception it is called
/// again. It gets the input of the saga, the [io.althing.client.transaction.Call], both or neither.
///
/// With a `DataSource`, each method runs in a database transaction, with a row in
/// `althing_barriers`: its effect happens once.
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface Saga {
    /// Name of the saga in the cluster, the same in all instances: 1 to 128 characters.
    String value();
}
