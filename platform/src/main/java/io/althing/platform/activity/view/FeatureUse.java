package io.althing.platform.activity.view;

import io.althing.platform.activity.RequestActivity;
import java.util.List;

/// What a feature contributes to the views of who uses what.
public interface FeatureUse {
    FeatureUse NONE = new FeatureUse() {};

    /// Returns one rule for each kind of name that the feature owns. Only root sees the names of a
    /// kind without a rule.
    default List<NameRule> rules() {
        return List.of();
    }

    /// Returns the kinds of key whose bytes the view of the space divides by prefix.
    default List<SpaceSource> spaces() {
        return List.of();
    }

    /// Reports the feature's names in a request of the native API, and ignores all other requests.
    /// It runs on the event loop before the request is validated, so it must be cheap and must not
    /// throw. A service that receives a stream of requests must report their names itself.
    ///
    /// @param method the full gRPC name: `package.Service/Method`
    default void describe(String method, Object request, RequestActivity activity) {}
}
