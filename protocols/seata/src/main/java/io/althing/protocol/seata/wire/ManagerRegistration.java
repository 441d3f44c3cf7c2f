package io.althing.protocol.seata.wire;

import org.apache.seata.core.protocol.AbstractIdentifyRequest;
import org.apache.seata.core.protocol.MessageType;

/// The message that registers a transaction manager, which is an application that begins
/// transactions. It replaces Seata's own class, which needs a library that has not been maintained
/// since 2011.
public final class ManagerRegistration extends AbstractIdentifyRequest {
    public ManagerRegistration(String application, String serviceGroup) {
        super(application, serviceGroup);
    }

    @Override
    public short getTypeCode() {
        return MessageType.TYPE_REG_CLT;
    }
}
