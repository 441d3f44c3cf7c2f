package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;

/// A waiting request.
///
/// @param place the revision of the request
record QueuedRequest(long place, CoordinationRequest.Acquire ask) {
    Bytes encode() {
        var writer = new FieldCodec.Writer().int64(place);
        CoordinationCodec.writeStored(writer, ask);
        return writer.toBytes();
    }

    static QueuedRequest decode(Bytes encoded) {
        var reader = new FieldCodec.Reader(encoded);
        return new QueuedRequest(reader.int64(), CoordinationCodec.readStored(reader));
    }
}
