package io.althing.store.data;

/// Describes the version of a key that a change has replaced or deleted. The version stays on the
/// disk until the revision of that change is compacted.
///
/// @param revision the revision that wrote the version; 0 if the key did not exist
/// @param sizeBytes the size of its key and value
/// @param account the user that it is charged to; 0 for none
public record SupersededVersion(long revision, long sizeBytes, long account) {
    public static final SupersededVersion NONE = new SupersededVersion(0, 0, 0);

    public void write(ByteWriter out) {
        out.writeVarint(revision);
        if (revision != 0) {
            out.writeVarint(sizeBytes).writeVarint(account);
        }
    }

    public static SupersededVersion read(ByteReader in) {
        long revision = in.readVarint();
        return revision == 0 ? NONE : new SupersededVersion(revision, in.readVarint(), in.readVarint());
    }
}
