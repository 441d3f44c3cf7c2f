package io.althing.stacks.state;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The result of replaying the journal on top of the stored state.
///
/// @param unknownCreations the instances whose creation has started but has no recorded outcome
/// @param hasJournal whether the journal has entries, which remain after an interrupted apply or a
///     creation with an unknown outcome
/// @param fingerprint a hash that changes with each write to the state or the journal
public record JournaledState(
        StateFile state, SortedSet<ResourceAddress> unknownCreations, boolean hasJournal, String fingerprint) {
    public static JournaledState of(StackBackend.Contents contents) {
        byte[] bytes = contents.state();
        StateFile stored = bytes.length == 0 ? StateFile.empty() : StateFile.parse(bytes);
        SortedMap<ObjectAddress, StateObject> objects = new TreeMap<>(stored.objects());
        SortedSet<ResourceAddress> unknown = new TreeSet<>();
        MessageDigest digest = sha256();
        digest.update(bytes);
        for (byte[] each : contents.journal()) {
            JournalEntry entry = JournalEntry.parse(each);
            digest.update(each);
            entry.track(unknown);
            // Skip entries that the state already includes. The journal is kept after a write of the state as long
            // as it has creations with an unknown outcome.
            if (entry.serial() >= stored.serial()) {
                entry.change(objects);
            }
        }
        return new JournaledState(
                new StateFile(stored.lineage(), stored.serial(), stored.outputs(), objects),
                unknown,
                !contents.journal().isEmpty(),
                HexFormat.of().formatHex(digest.digest()));
    }

    /// Returns the SHA-256 of a text in hexadecimal digits.
    public static String fingerprintOf(String text) {
        return HexFormat.of().formatHex(sha256().digest(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
