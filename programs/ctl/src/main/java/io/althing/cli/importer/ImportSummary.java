package io.althing.cli.importer;

/// The counts of an import so far.
///
/// @param keys the number of keys written or, in a dry run, the number of new keys
/// @param bytes the total size of those keys and their values
/// @param existing the number of keys that already existed and were not changed
/// @param leases how many of the keys in `keys` had a lease in the source
public record ImportSummary(long keys, long bytes, long existing, long leases) {
    static final ImportSummary NOTHING = new ImportSummary(0, 0, 0, 0);

    ImportSummary written(ImportEntry importEntry) {
        return new ImportSummary(
                keys + 1, bytes + importEntry.size(), existing, leases + (importEntry.hadLease() ? 1 : 0));
    }

    ImportSummary leftAlone() {
        return new ImportSummary(keys, bytes, existing + 1, leases);
    }

    long all() {
        return keys + existing;
    }
}
