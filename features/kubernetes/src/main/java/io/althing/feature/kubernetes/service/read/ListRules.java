package io.althing.feature.kubernetes.service.read;

import io.althing.feature.kubernetes.api.ListOptions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import java.util.ArrayList;
import java.util.List;

/// Validates the parameters of lists and watches, and rejects invalid combinations.
final class ListRules {
    static final String EXACT = "Exact";
    private static final String NOT_OLDER_THAN = "NotOlderThan";
    private static final String MATCH = "resourceVersionMatch";
    private static final ApiResource OPTIONS =
            new ApiResource("meta.k8s.io", "v1", "listoptions", "ListOptions", false);

    private ListRules() {}

    /// Returns the `resourceVersion`; 0 if it is absent.
    static long revision(ListOptions options) {
        String text = options.resourceVersion();
        if (!text.matches("[0-9]{0,18}")) {
            throw ApiStatusException.badRequest(
                    "invalid resource version: it must be a number that this server has sent");
        }
        return text.isEmpty() ? 0 : Long.parseLong(text);
    }

    static void checkList(ListOptions options) {
        String match = options.resourceVersionMatch();
        var errors = new ArrayList<FieldError>();
        if (!match.isEmpty() && options.resourceVersion().isEmpty()) {
            errors.add(FieldError.forbidden(
                    MATCH, "resourceVersionMatch is forbidden unless resourceVersion is provided"));
        }
        if (!match.isEmpty() && !options.continueToken().isEmpty()) {
            errors.add(FieldError.forbidden(MATCH, "resourceVersionMatch is forbidden when continue is provided"));
        }
        if (!List.of("", EXACT, NOT_OLDER_THAN).contains(match)) {
            errors.add(FieldError.unsupported(MATCH, match, List.of(EXACT, NOT_OLDER_THAN, "")));
        }
        if (match.equals(EXACT) && options.resourceVersion().equals("0")) {
            errors.add(FieldError.forbidden(
                    MATCH, "resourceVersionMatch \"exact\" is forbidden for resourceVersion \"0\""));
        }
        if (options.sendInitialEvents() != null) {
            errors.add(FieldError.forbidden("sendInitialEvents", "sendInitialEvents is forbidden for list"));
        }
        refuse(errors);
        if (!options.continueToken().isEmpty() && revision(options) != 0) {
            throw ApiStatusException.badRequest("specifying resource version is not allowed when using continue");
        }
    }

    static void checkWatch(ListOptions options) {
        String match = options.resourceVersionMatch();
        var errors = new ArrayList<FieldError>();
        if (options.sendInitialEvents() != null && !match.equals(NOT_OLDER_THAN)) {
            errors.add(FieldError.forbidden(
                    MATCH, "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan"));
        }
        if (options.sendInitialEvents() == null && !match.isEmpty()) {
            errors.add(FieldError.forbidden(
                    MATCH, "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided"));
        }
        refuse(errors);
    }

    private static void refuse(List<FieldError> errors) {
        if (!errors.isEmpty()) {
            throw ApiStatusException.invalid(OPTIONS, "", errors);
        }
    }
}
