package io.althing.cli.login;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.command.SavedLogin;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.error.AuthenticationException;
import io.althing.client.login.Logins;
import io.althing.client.login.NewToken;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// The commands `login` and `logout`, which save and end a session for all other commands.
public final class LoginCommands {
    private static final Duration PASSWORD_SESSION = Duration.ofHours(8);

    private LoginCommands() {}

    public static List<Subcommand> all() {
        return List.of(
                Subcommand.of(
                        "login",
                        () -> new SignIn(),
                        "Sign in once for the next commands: in a browser, or with --user and a password."),
                Subcommand.of(
                        "logout", () -> new SignOut(), "End the session of `login`, and delete it from this machine."));
    }

    private static final class SignIn extends CtlCommand {
        private final Argument<Boolean> isWithoutBrowser =
                flag("--no-browser", "only print the address at which to sign in");
        private final Argument<Integer> port = option(
                "--port", "PORT", "port on 127.0.0.1 to which the provider sends the browser; any by default", 0);
        private final Argument<Boolean> isTokenWanted = flag(
                "--print-token", "print the token of the session, for other programs; signs in only if there is none");

        @Override
        public Integer call() throws IOException, InterruptedException {
            commonOptions.ignoreSavedLogin();
            Map<String, String> environment = commonOptions.terminal().environment();
            SavedLogin login = isTokenWanted.get() ? SavedLogin.find(environment, commonOptions.addresses()) : null;
            if (login == null
                    || login.expires().isBefore(Instant.now())
                    || !(commonOptions.user().isEmpty()
                            || commonOptions.userName().equals(login.user()))) {
                login = commonOptions.user().isEmpty() ? inBrowser() : withPassword();
                login.save(environment);
            }
            if (isTokenWanted.get()) {
                commonOptions.print(
                        login.secret(), Json.of("user", login.user()).with("token", login.secret()));
            } else {
                commonOptions.print(
                        "Logged in as " + login.user() + " until " + InstantFormat.of(login.expires()),
                        Json.of("user", login.user())
                                .with("expires", login.expires().toString()));
            }
            return 0;
        }

        private SavedLogin inBrowser() throws IOException, InterruptedException {
            try (var signIn = new BrowserSignIn(commonOptions)) {
                return signIn.run(port.get(), !isWithoutBrowser.get());
            }
        }

        private SavedLogin withPassword() {
            try (Althing althing = commonOptions.connect()) {
                NewToken session =
                        althing.logins().createSession(PASSWORD_SESSION).await();
                return new SavedLogin(
                        commonOptions.addresses(),
                        session.token().user(),
                        session.secret(),
                        session.token().expires());
            }
        }
    }

    private static final class SignOut extends CtlCommand {
        @Override
        public Integer call() throws IOException {
            Map<String, String> environment = commonOptions.terminal().environment();
            SavedLogin login = SavedLogin.find(environment, commonOptions.addresses());
            if (login == null) {
                throw CommandFailure.failed(
                        "there is no saved login for " + String.join(",", commonOptions.addresses()));
            }
            login.delete(environment);
            if (login.expires().isAfter(Instant.now())) {
                revoke(login);
            }
            commonOptions.print("Logged out " + login.user(), "user", login.user());
            return 0;
        }

        private void revoke(SavedLogin login) {
            commonOptions.logInAs(login);
            try (Althing althing = commonOptions.connect()) {
                althing.logins().revokeToken(Logins.SELF, "").await();
            } catch (AuthenticationException _) {
                // The session has already ended.
            } catch (AlthingException e) {
                throw CommandFailure.incomplete(
                        "the login is deleted from this machine, but its session stays valid until "
                                + InstantFormat.of(login.expires()) + ", unless you end it with `ctl token revoke`: "
                                + e.getMessage());
            }
        }
    }
}
