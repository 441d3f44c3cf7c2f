package io.althing.journal;

import java.util.UUID;

/// Identifies the owner of a journal, and is stored in every segment. A journal is refused if it
/// belongs to another cluster, member or data directory.
public record JournalIdentity(long clusterId, long memberId, UUID directory) {}
