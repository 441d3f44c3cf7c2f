package io.althing.client.admin;

import com.google.protobuf.ByteString;
import io.althing.api.mapping.Mapping;
import io.althing.api.v1.ConsulChangeResponse;
import io.althing.api.v1.ConsulKeysGrpc;
import io.althing.api.v1.DeleteConsulKeyRequest;
import io.althing.api.v1.GetConsulKeyRequest;
import io.althing.api.v1.ListConsulKeysRequest;
import io.althing.api.v1.PutConsulKeyRequest;
import io.althing.client.kv.Bytes;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Pages;
import io.althing.client.rpc.Rpc;
import java.util.stream.Stream;

/// Lets operators read and write the keys that Consul clients use. Applications use a Consul client
/// instead. With authentication enabled, access to a key needs the permission for `key/KEY`.
public final class ConsulKeys {
    /// Pass this as `ifIndex` to write or delete a key unconditionally.
    public static final long ANY_INDEX = -1;

    private static final int PAGE = 1000;
    private static final Mapping<io.althing.api.v1.ConsulKey, ConsulKey> KEY = Mapping.of(
                    io.althing.api.v1.ConsulKey.class, ConsulKey.class)
            .using(Mapping.of(ByteString.class, Bytes.class, Bytes::of));

    private final Rpc rpc;

    public ConsulKeys(Rpc rpc) {
        this.rpc = rpc;
    }

    /// Reads a key. Fails with [io.althing.client.error.NotFoundException] if the key does not
    /// exist.
    public Answer<ConsulKey> get(String key) {
        var request = GetConsulKeyRequest.newBuilder().setKey(key);
        return rpc.read(ConsulKeysGrpc.getGetMethod(), request.build(), KEY);
    }

    /// Lists the keys with this prefix that the user may read, in order and without their values.
    /// The stream fetches pages lazily, so consuming it blocks and can throw as [Answer#await()]
    /// does.
    ///
    /// @param separator keys that contain this text after the prefix are grouped into folders;
    ///     empty for a flat list
    public Stream<ConsulKey> list(String prefix, String separator) {
        ListConsulKeysRequest.Builder request = ListConsulKeysRequest.newBuilder()
                .setPrefix(prefix)
                .setSeparator(separator)
                .setLimit(PAGE);
        return Pages.read(
                rpc,
                ConsulKeysGrpc.getListMethod(),
                page -> request.setPage(page).build(),
                page -> KEY.applyAll(page.getKeysList()),
                page -> page.getNextPage());
    }

    /// Writes the value and the flags of a key, and returns its [ConsulKey#modifyIndex()]. Fails with
    /// [io.althing.client.error.RefusedException] if the key has another index.
    ///
    /// @param value at most 512 KiB
    /// @param ifIndex the expected index; 0 if the key must not exist; or [#ANY_INDEX]
    public Answer<Long> put(String key, Bytes value, long flags, long ifIndex) {
        PutConsulKeyRequest.Builder request = PutConsulKeyRequest.newBuilder()
                .setKey(key)
                .setValue(value.toByteString())
                .setFlags(flags);
        if (ifIndex != ANY_INDEX) {
            request.setIfIndex(ifIndex);
        }
        return rpc.write(ConsulKeysGrpc.getPutMethod(), request.build(), ConsulChangeResponse::getModifyIndex);
    }

    /// Deletes a key if it exists, and returns the revision. Fails as [#put] does.
    ///
    /// @param ifIndex the expected index, or [#ANY_INDEX]
    public Answer<Long> delete(String key, long ifIndex) {
        DeleteConsulKeyRequest.Builder request =
                DeleteConsulKeyRequest.newBuilder().setKey(key);
        return delete(ifIndex == ANY_INDEX ? request : request.setIfIndex(ifIndex));
    }

    /// Deletes all keys with a prefix in one revision, and returns the revision.
    public Answer<Long> deletePrefix(String prefix) {
        return delete(DeleteConsulKeyRequest.newBuilder().setKey(prefix).setPrefix(true));
    }

    private Answer<Long> delete(DeleteConsulKeyRequest.Builder request) {
        return rpc.write(ConsulKeysGrpc.getDeleteMethod(), request.build(), ConsulChangeResponse::getRevision);
    }
}
