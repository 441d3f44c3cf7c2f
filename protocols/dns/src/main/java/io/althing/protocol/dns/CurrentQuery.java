package io.althing.protocol.dns;

import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.error.RequestException;
import io.althing.platform.usage.ClientMeter;
import io.althing.store.auth.Caller;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Rcode;

/// Charges the query that is being answered to its user, and reports it to the views of who uses
/// what. Use it only on the DNS thread, which answers one query at a time.
final class CurrentQuery {
    private static final int CODE_BITS = 0xf;

    private final ProtocolContext context;
    private ClientMeter meter = ClientMeter.NONE;
    private RequestActivity activity = RequestActivity.NONE;

    CurrentQuery(ProtocolContext context) {
        this.context = context;
    }

    /// Begins a query. It belongs to the user for anonymous clients, because DNS has no login.
    ///
    /// @return false if that user has exceeded a limit, which ends the query
    boolean admit(InetAddress source) {
        Caller caller = context.authentication("dns").anonymous();
        activity = context.activity().connect("dns", source.getHostAddress()).begin("query");
        activity.user(caller);
        meter = context.userMeters().request();
        try {
            meter.admit(caller);
            return true;
        } catch (RequestException e) {
            activity.fail(e.kind().name());
            return false;
        }
    }

    /// Notes that the query looks up a service.
    void reads(String service) {
        activity.read(NameKind.SERVICE, service);
    }

    /// Ends the query.
    ///
    /// @param response null if the query gets no response
    /// @param isForwarded whether a recursor will replace the response
    void end(byte[] query, byte @Nullable [] response, boolean isForwarded) {
        meter.transferred((long) query.length + (response == null ? 0 : response.length));
        int code = response == null ? Rcode.FORMERR : response[3] & CODE_BITS;
        if (isForwarded || code == Rcode.NOERROR || code == Rcode.NXDOMAIN) {
            activity.end();
        } else {
            activity.fail(Rcode.string(code));
        }
    }
}
