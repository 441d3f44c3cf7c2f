package io.althing.cli.importer;

/// The progress of an import.
///
/// @param keys number of keys written, or to be written
/// @param bytes size of these keys and values
/// @param existing other keys that exist already and were not changed; in a dry run, number
///     of existing keys
/// @param leases number of keys that had a lease in the source
record ImportSummary(long keys, long bytes, long existing, long leases) {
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
