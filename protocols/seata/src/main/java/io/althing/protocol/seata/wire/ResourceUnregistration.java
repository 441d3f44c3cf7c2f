package io.althing.protocol.seata.wire;

import org.apache.seata.core.protocol.RegisterRMRequest;
import org.apache.seata.core.protocol.RegisterRMResponse;

/// The message with which a client from Seata 2.7 on gives up resources, for example when it stops.
/// It has the fields of a registration. Seata's libraries that we use do not have it yet.
public final class ResourceUnregistration extends RegisterRMRequest {
    static final short TYPE = 105;

    @Override
    public short getTypeCode() {
        return TYPE;
    }

    /// The response, which has the fields of the response to a registration.
    public static final class Response extends RegisterRMResponse {
        static final short TYPE = 106;

        @Override
        public short getTypeCode() {
            return TYPE;
        }
    }
}
