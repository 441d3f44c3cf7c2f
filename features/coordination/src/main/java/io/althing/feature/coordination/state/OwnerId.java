package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationReason.require;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import java.nio.charset.StandardCharsets;

/// Identifies the owner of a hold or of a waiting request. An owner is a part of a session, such as
/// one thread of a client. It can have only one request at a time.
///
/// @param session the id of the session, which is also the id of its lease
/// @param owner a name that the client chooses and that is unique within the session
public record OwnerId(long session, String owner) implements Validated {
    @Limit(of = "name of an owner", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    static final int OWNER_BYTES_MAX = 256;

    @Override
    public void validate() {
        require(session != 0, "the request has no session: open one first");
        int bytes = owner.getBytes(StandardCharsets.UTF_8).length;
        require(
                bytes <= OWNER_BYTES_MAX,
                "the owner's name has " + bytes + " bytes, at most " + OWNER_BYTES_MAX
                        + " are allowed: use a shorter one");
        require(owner.indexOf(0) < 0, "the owner's name has a zero character: remove it");
    }
}
