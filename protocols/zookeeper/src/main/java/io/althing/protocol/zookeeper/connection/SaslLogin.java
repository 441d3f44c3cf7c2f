package io.althing.protocol.zookeeper.connection;

import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// The server side of one SASL login with the mechanism DIGEST-MD5. This mechanism needs the
/// passwords in plain text.
final class SaslLogin {
    private static final System.Logger LOG = System.getLogger(SaslLogin.class.getName());

    private static final String MECHANISM = "DIGEST-MD5";

    /// The SASL protocol name that ZooKeeper's clients expect. They also expect the server name
    /// below.
    private static final String PROTOCOL = "zookeeper";

    private static final String SERVER = "zk-sasl-md5";

    private final SaslServer saslServer;

    private SaslLogin(SaslServer saslServer) {
        this.saslServer = saslServer;
    }

    /// Starts a login. Returns null if no users are configured or the mechanism is not available.
    ///
    /// @param passwords the password of each user
    static @Nullable SaslLogin start(Map<String, String> passwords) {
        if (passwords.isEmpty()) {
            return null;
        }
        try {
            var created = Sasl.createSaslServer(MECHANISM, PROTOCOL, SERVER, Map.of(), each -> answer(each, passwords));
            return created == null ? null : new SaslLogin(created);
        } catch (SaslException _) {
            return null;
        }
    }

    private static void answer(Callback[] callbacks, Map<String, String> passwords)
            throws UnsupportedCallbackException {
        String password = null;
        for (Callback callback : callbacks) {
            switch (callback) {
                case NameCallback name -> {
                    name.setName(name.getDefaultName());
                    password = passwords.get(name.getDefaultName());
                }
                case PasswordCallback asked -> asked.setPassword(password == null ? null : password.toCharArray());
                case RealmCallback realm -> realm.setText(realm.getDefaultText());
                case AuthorizeCallback authorize -> {
                    boolean isSame = authorize.getAuthenticationID().equals(authorize.getAuthorizationID());
                    authorize.setAuthorized(isSame);
                    authorize.setAuthorizedID(authorize.getAuthorizationID());
                }
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }

    /// Evaluates the client's token and returns the next challenge, or null if the login has
    /// failed.
    byte @Nullable [] next(byte[] token) {
        try {
            byte[] challenge = saslServer.evaluateResponse(token);
            return challenge == null ? new byte[0] : challenge;
        } catch (SaslException e) {
            LOG.log(System.Logger.Level.DEBUG, "event=sasl_login_failed", e);
            return null;
        }
    }

    /// Returns the user who has logged in, or null until the login is complete.
    @Nullable
    String user() {
        return saslServer.isComplete() ? saslServer.getAuthorizationID() : null;
    }
}
