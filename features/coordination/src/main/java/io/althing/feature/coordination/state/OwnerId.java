package io.althing.feature.coordination.state;

import java.nio.charset.StandardCharsets;

/// The owner of a hold or a waiting request: a part of a session, such as a thread of a client. It
/// has one request at a time.
///
/// @param session the id of its lease
/// @param owner chosen by the client, unique within the session
public record OwnerId(long session, String owner) {
    static final int OWNER_BYTES_MAX = 256;

    public OwnerId {
        InvalidArgumentException.unless(session != 0, "the request has no session: open one first");
        int bytes = owner.getBytes(StandardCharsets.UTF_8).length;
        InvalidArgumentException.unless(
                bytes <= OWNER_BYTES_MAX,
                "the owner's name has " + bytes + " bytes, at most " + OWNER_BYTES_MAX
                        + " are allowed: use a shorter one");
        InvalidArgumentException.unless(owner.indexOf(0) < 0, "the owner's name has a zero character: remove it");
    }
}
