package io.althing.stacks.state;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// A stored state with the outcomes in its journal applied.
///
/// @param unknownCreations creations that began and have no recorded outcome
/// @param hasJournal whether an apply was interrupted, or left unknown creations
/// @param fingerprint differs after each write of the state or the journal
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
            // A journal outlives a write of the state while it names unknown creations.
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
