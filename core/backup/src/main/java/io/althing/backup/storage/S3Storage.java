package io.althing.backup.storage;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/// Stores backups in a bucket of S3 or a compatible service. The AWS SDK finds the credentials: in
/// the environment, a profile, the service account or the machine's role.
public final class S3Storage implements BackupStorage {
    private static final Duration CONNECT_MAX = Duration.ofSeconds(10);
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(60);
    private static final Duration CALL_MAX = Duration.ofMinutes(3);
    private static final int PRECONDITION_FAILED = 412;
    private static final int NOT_IMPLEMENTED = 501;
    private static final int NOT_FOUND = 404;

    private final S3Client client;
    private final String bucket;
    private final String prefix;

    /// Whether to use conditional writes, which create an object only if it does not exist. Becomes
    /// false if the service does not support them.
    private volatile boolean isConditional = true;

    private S3Storage(S3Client client, String bucket, String prefix) {
        this.client = client;
        this.bucket = bucket;
        this.prefix = prefix;
    }

    /// Creates the client for a bucket, without connecting to it.
    ///
    /// @param prefix the folder in the bucket: empty, or a path that ends with a slash
    /// @param endpoint the URL of an S3-compatible service; null for AWS
    /// @param region null for the SDK's default, or for `us-east-1` if an endpoint is given
    public static S3Storage open(String bucket, String prefix, @Nullable URI endpoint, @Nullable String region)
            throws IOException {
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(Apache5HttpClient.builder()
                        .connectionTimeout(CONNECT_MAX)
                        .socketTimeout(ATTEMPT_MAX))
                .overrideConfiguration(
                        calls -> calls.apiCallAttemptTimeout(ATTEMPT_MAX).apiCallTimeout(CALL_MAX))
                // The objects contain their own hashes, and some services do not support the SDK's
                // checksums.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(service -> service.chunkedEncodingEnabled(false));
        if (endpoint != null) {
            builder.endpointOverride(endpoint).forcePathStyle(true);
        }
        if (region != null) {
            builder.region(Region.of(region));
        } else if (endpoint != null) {
            builder.region(Region.US_EAST_1);
        }
        try {
            return new S3Storage(builder.build(), bucket, prefix);
        } catch (SdkException e) {
            String hint = region == null ? "; set the region, as a flag or in the configuration of the AWS SDK" : "";
            throw new IOException("cannot use s3://" + bucket + ": " + e.getMessage() + hint, e);
        }
    }

    @Override
    public List<StoredObject> list(String folder, String after) throws IOException {
        ListObjectsV2Request.Builder request =
                ListObjectsV2Request.builder().bucket(bucket).prefix(prefix + folder);
        if (!after.isEmpty()) {
            request.startAfter(prefix + after);
        }
        return call("list", folder, () -> {
            return client.listObjectsV2Paginator(request.build()).contents().stream()
                    .map(each -> new StoredObject(each.key().substring(prefix.length()), each.size()))
                    .toList();
        });
    }

    @Override
    public byte[] read(String name, int bytesMax) throws IOException {
        byte[] content = call("read", name, () -> {
            try (ResponseInputStream<GetObjectResponse> in =
                    client.getObject(request -> request.bucket(bucket).key(prefix + name))) {
                byte[] read = in.readNBytes(bytesMax + 1);
                if (read.length > bytesMax) {
                    // Abort, because closing the stream would first download the rest of the object.
                    in.abort();
                }
                return read;
            }
        });
        if (content.length > bytesMax) {
            throw new IOException(
                    this + name + " has more than " + bytesMax + " bytes, which is larger than any object of a backup");
        }
        return content;
    }

    @Override
    public boolean write(String name, byte[] content) throws IOException {
        return call("write", name, () -> {
            if (isConditional) {
                try {
                    put(name, content, true);
                    return true;
                } catch (SdkServiceException e) {
                    if (e.statusCode() == PRECONDITION_FAILED) {
                        return false;
                    }
                    if (e.statusCode() != NOT_IMPLEMENTED) {
                        throw e;
                    }
                    isConditional = false;
                }
            }
            if (exists(name)) {
                return false;
            }
            put(name, content, false);
            return true;
        });
    }

    private void put(String name, byte[] content, boolean ifAbsent) {
        PutObjectRequest.Builder request =
                PutObjectRequest.builder().bucket(bucket).key(prefix + name);
        if (ifAbsent) {
            request.ifNoneMatch("*");
        }
        client.putObject(request.build(), RequestBody.fromBytes(content));
    }

    private boolean exists(String name) {
        try {
            client.headObject(request -> request.bucket(bucket).key(prefix + name));
            return true;
        } catch (SdkServiceException e) {
            if (e.statusCode() == NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public void delete(String name) throws IOException {
        call(
                "delete",
                name,
                () -> client.deleteObject(request -> request.bucket(bucket).key(prefix + name)));
    }

    private interface Call<T> {
        T execute() throws IOException;
    }

    private <T> T call(String what, String name, Call<T> call) throws IOException {
        try {
            return call.execute();
        } catch (SdkException | IOException e) {
            throw new IOException("cannot " + what + " " + this + name + ": " + e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + prefix;
    }

    @Override
    public void close() {
        client.close();
    }
}
