package io.althing.client.rpc;

import java.net.URI;
import java.util.Optional;

/// The health of one member, as seen by the requests of this client.
///
/// @param isPreferred whether requests go to this member first
/// @param isSuspect whether the last request failed; other members are preferred for a while
/// @param failuresInRow number of failed requests since the last response
/// @param lastFailure description of the last failure
public record MemberHealth(
        URI endpoint, boolean isPreferred, boolean isSuspect, int failuresInRow, Optional<String> lastFailure) {}
