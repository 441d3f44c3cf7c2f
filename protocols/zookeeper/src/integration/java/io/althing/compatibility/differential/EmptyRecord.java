package io.althing.compatibility.differential;

import org.apache.jute.InputArchive;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;

/// The body of requests that have none.
final class EmptyRecord implements Record {
    @Override
    public void serialize(OutputArchive archive, String tag) {}

    @Override
    public void deserialize(InputArchive archive, String tag) {}
}
