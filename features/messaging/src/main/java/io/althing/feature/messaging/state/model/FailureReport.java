package io.althing.feature.messaging.state.model;

import io.althing.platform.encoding.Utf8Text;
import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import java.util.List;

/// What a consumer says about messages that it could not process.
///
/// @param handles the number of consecutive handles of the operation to which the report applies
/// @param error the reason; empty if the consumer gave none
/// @param consumer the consumer's name for itself; empty if it gave none
public record FailureReport(int handles, String error, String consumer) implements Validated {
    public static final FailureReport NONE = new FailureReport(0, "", "");

    @Limit(of = "error of a consumer", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES, beyond = "it is shortened")
    private static final int ERROR_BYTES_MAX = 1_000;

    private static final int CONSUMER_BYTES = 256;

    /// Returns a report whose texts are cut to their limits.
    public static FailureReport of(int handles, String error, String consumer) {
        return new FailureReport(handles, Utf8Text.cut(error, ERROR_BYTES_MAX), Utf8Text.cut(consumer, CONSUMER_BYTES));
    }

    /// Returns the report for the handle with this index, or [#NONE].
    public static FailureReport at(List<FailureReport> reports, int index) {
        int left = index;
        for (FailureReport report : reports) {
            left -= report.handles;
            if (left < 0) {
                return report;
            }
        }
        return NONE;
    }

    @Override
    public void validate() {
        if (handles < 1 || !equals(of(handles, error, consumer))) {
            throw new IllegalArgumentException("the report of a failure needs a handle, and texts within their limits");
        }
    }
}
