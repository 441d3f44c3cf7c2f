package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationReason.require;

import io.althing.feature.coordination.state.CoordinationTables.SessionClient;
import io.althing.platform.encoding.Since;
import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A request to the coordination module. Each is one command of the log and has one
/// [CoordinationResponse].
public sealed interface CoordinationRequest extends Validated {
    /// The largest number of resources in one request.
    int PARTS_MAX = 256;

    @Limit(
            of = "value of a lock or an election, counted once for each resource of the request",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES)
    int VALUE_BYTES_MAX = 64 << 10;

    /// The maximum hold time and the maximum lock delay: ten years.
    long SECONDS_MAX = 315_360_000L;

    /// Returns the names that the request affects. The caller needs the write permission for each
    /// of them.
    List<Bytes> names();

    @Override
    default void validate() {}

    /// Sets the lock delay, the label and the user of a session. The session's lease must exist.
    ///
    /// @param lockDelaySeconds how long the session's resources stay locked after it expires; 0 for
    ///     no delay
    /// @param label a text that tells operators which program owns the session
    /// @param user the user who opened the session; empty if the user is not known
    record DescribeSession(
            long session,
            long lockDelaySeconds,
            String label,
            String user,
            @Since(2) @Nullable SessionClient client) implements CoordinationRequest {

        @Override
        public void validate() {
            require(
                    lockDelaySeconds >= 0 && lockDelaySeconds <= SECONDS_MAX,
                    "a lock delay of " + lockDelaySeconds + " s: choose one from 0 to " + SECONDS_MAX);
            require(label.length() <= 256, "the label has more than 256 characters: use a shorter one");
        }

        @Override
        public List<Bytes> names() {
            return List.of();
        }
    }

    /// Acquires all the resources at once, or waits until that is possible.
    ///
    /// @param request a number that identifies the request among those of its owner; repeating the
    ///     request with the same number has no further effect
    /// @param options whether to wait, and how long to hold the resources
    /// @param value the value that the observers of an election see; empty for other resources
    record Acquire(OwnerId ownerId, long request, List<ResourceRequest> resources, AcquireOptions options, Bytes value)
            implements CoordinationRequest {
        public Acquire {
            resources = List.copyOf(resources);
        }

        @Override
        public List<Bytes> names() {
            return namesOf(resources);
        }

        @Override
        public void validate() {
            validateResources(resources);
            validateValue(value);
            // A grant is never refused, so it must not store much more than the waiting request did.
            require(
                    (long) value.length() * resources.size() <= VALUE_BYTES_MAX,
                    "the value of " + value.length() + " bytes is stored with each of the " + resources.size()
                            + " resources, and at most " + VALUE_BYTES_MAX
                            + " bytes are allowed together: use a shorter value");
        }
    }

    /// The options of an [Acquire] request.
    ///
    /// @param waits whether to wait in the queue if the resources are not available; otherwise the
    ///     response is [CoordinationResponse.Busy]
    /// @param barges whether to overtake waiting requests if the resources are available
    /// @param priority waiting requests with a higher priority are served first
    /// @param holdSeconds the time after which the resources are released automatically; 0 for no
    ///     limit
    /// @param permits the size with which a missing semaphore or barrier is created; 0 if it must
    ///     exist already
    record AcquireOptions(boolean waits, boolean barges, int priority, long holdSeconds, int permits)
            implements Validated {
        public static final AcquireOptions WAIT = new AcquireOptions(true, false, 0, 0, 0);
        public static final AcquireOptions TRY = new AcquireOptions(false, false, 0, 0, 0);

        @Override
        public void validate() {
            require(
                    holdSeconds >= 0 && holdSeconds <= SECONDS_MAX,
                    "a hold of " + holdSeconds + " s: choose one from 1 to " + SECONDS_MAX + ", or 0 for no limit");
            require(
                    permits >= 0 && permits < ResourceRequest.ALL,
                    "a semaphore of " + permits + " permits: choose 1 or more");
        }
    }

    /// Releases all the listed resources.
    ///
    /// @param isRetry whether the request may have been applied already; if so, a resource that is
    ///     no longer held is not an error
    record Release(OwnerId ownerId, long request, List<ResourceRequest> resources, boolean isRetry)
            implements CoordinationRequest {
        public Release {
            resources = List.copyOf(resources);
        }

        @Override
        public List<Bytes> names() {
            return namesOf(resources);
        }

        @Override
        public void validate() {
            validateResources(resources);
        }
    }

    /// A resource as it was granted to an owner.
    ///
    /// @param token the fencing token of the grant
    record Held(OwnerId ownerId, ResourceRequest resource, long token) {}

    /// Is refused unless all resources are still held as they were granted. In a batch, it makes the
    /// other commands depend on that.
    ///
    /// @param release what to release afterwards, because a batch has only one request to this
    ///     module; null for nothing
    @Since(2)
    record RequireHeld(List<Held> held, @Nullable Release release) implements CoordinationRequest {
        public RequireHeld {
            held = List.copyOf(held);
        }

        @Override
        public List<Bytes> names() {
            return Stream.concat(
                            held.stream().map(each -> each.resource().name()),
                            release == null ? Stream.empty() : release.names().stream())
                    .toList();
        }

        @Override
        public void validate() {
            require(
                    !held.isEmpty() && held.size() <= PARTS_MAX,
                    "a commit can depend on 1 to " + PARTS_MAX + " resources, not on " + held.size());
        }
    }

    /// Cancels an [Acquire] request. If that request arrives only after the cancellation, it is not
    /// executed, as long as the session lasts. If the request was granted and some of its resources
    /// were then released by force, the other resources are released too.
    ///
    /// @param resources the resources of the request that is cancelled
    /// @param releasesIfGranted whether to release the resources if the request has been granted in
    ///     the meantime
    record Cancel(OwnerId ownerId, long request, List<ResourceRequest> resources, boolean releasesIfGranted)
            implements CoordinationRequest {
        public Cancel {
            resources = List.copyOf(resources);
        }

        @Override
        public List<Bytes> names() {
            return namesOf(resources);
        }

        @Override
        public void validate() {
            validateResources(resources);
        }
    }

    /// Changes the value that observers see for an election. The owner must be the leader of that
    /// election.
    record Proclaim(OwnerId ownerId, Bytes election, Bytes value) implements CoordinationRequest {
        @Override
        public void validate() {
            ResourceId.validateName(election);
            validateValue(value);
        }

        @Override
        public List<Bytes> names() {
            return List.of(election);
        }
    }

    /// Changes a counter.
    ///
    /// @param request a random number that identifies the request among those of all clients, so
    ///     that a retry has no further effect
    /// @param expected the value that the counter must have; used only by
    ///     [CounterChange#COMPARE_AND_SET]
    record ChangeCounter(Bytes name, long request, CounterChange counterChange, long operand, long expected)
            implements CoordinationRequest {
        @Override
        public void validate() {
            ResourceId.validateName(name);
            require(request != 0, "the request has no number: draw a random one for each request");
            require(
                    counterChange != CounterChange.COUNT_DOWN || operand >= 0,
                    "the operand of a countdown is " + operand + ": choose 0 or more");
        }

        @Override
        public List<Bytes> names() {
            return List.of(name);
        }
    }

    enum CounterChange {
        ADD,
        SET,
        COMPARE_AND_SET,
        /// Subtracts the operand, but not below zero.
        COUNT_DOWN,
        /// Adds to a counter whose numbers must never repeat, also after lost writes.
        ADVANCE
    }

    /// Acquires a worker number that no other owner has in the pool. If the owner already has a
    /// number in the pool, the response contains that number.
    ///
    /// @param limit the exclusive upper bound of the worker number
    record AcquireWorkerNumber(OwnerId ownerId, Bytes pool, int limit) implements CoordinationRequest {
        @Limit(of = "worker numbers of a pool", per = Limit.Per.OWNER)
        public static final int LIMIT_MAX = 1 << 16;

        @Override
        public void validate() {
            ResourceId.validateName(pool);
            require(limit > 0 && limit <= LIMIT_MAX, limit + " worker numbers: choose from 1 to " + LIMIT_MAX);
        }

        @Override
        public List<Bytes> names() {
            return List.of(pool);
        }
    }

    /// Extends the time up to which the owner may generate ids with its worker number.
    ///
    /// @param untilMillis the new end of that time, in milliseconds since 1970; a time before the
    ///     current end has no effect
    /// @param isRelease whether to release the worker number as well
    record RenewWorkerNumber(OwnerId ownerId, Bytes pool, int number, long untilMillis, boolean isRelease)
            implements CoordinationRequest {
        @Override
        public void validate() {
            ResourceId.validateName(pool);
        }

        @Override
        public List<Bytes> names() {
            return List.of(pool);
        }
    }

    /// Takes as many permits from a rate limit as are available, up to `wanted`. The request never
    /// waits.
    ///
    /// @param wanted the maximum number of permits to take
    record TakePermits(Bytes name, Rate rate, long wanted) implements CoordinationRequest {
        @Override
        public void validate() {
            ResourceId.validateName(name);
            require(wanted > 0, wanted + " permits were requested: ask for 1 or more");
        }

        @Override
        public List<Bytes> names() {
            return List.of(name);
        }
    }

    /// The rate and the burst size of a rate limit.
    ///
    /// @param permits the number of permits that become available in each period
    /// @param burst the largest number of permits that can be taken at once after a pause
    record Rate(long permits, long periodMillis, long burst) implements Validated {
        static final long MAX = 1_000_000_000L;

        @Override
        public void validate() {
            require(permits > 0 && permits <= MAX, permits + " permits in each period: choose from 1 to " + MAX);
            require(
                    periodMillis > 0 && periodMillis <= MAX,
                    "a period of " + periodMillis + " ms: choose from 1 to " + MAX);
            require(burst > 0 && burst <= MAX, "a burst of " + burst + ": choose from 1 to " + MAX);
        }
    }

    /// Changes the number of permits of a semaphore. If more permits are held than the new number,
    /// they stay held until their owners release them.
    ///
    /// @param semaphore the semaphore; its `units` are the new number of permits
    record ResizeSemaphore(ResourceRequest semaphore) implements CoordinationRequest {
        @Override
        public void validate() {
            require(
                    semaphore.resourceType() == ResourceType.SEMAPHORE,
                    "only a semaphore has permits, so other resources cannot be resized");
        }

        @Override
        public List<Bytes> names() {
            return List.of(semaphore.name());
        }
    }

    /// Deletes a semaphore that has no holders and no waiting requests. Does nothing if the
    /// semaphore does not exist.
    record DeleteSemaphore(Bytes semaphore) implements CoordinationRequest {
        @Override
        public void validate() {
            ResourceId.validateName(semaphore);
        }

        @Override
        public List<Bytes> names() {
            return List.of(semaphore);
        }
    }

    /// Forcibly releases another owner's hold on one resource.
    ///
    /// @param ownerId the holder
    /// @param token the fencing token of the hold; a hold with another token is not released
    /// @param by the user who forces the release, which is reported to the holder; empty if the
    ///     user is not known
    record ForceRelease(OwnerId ownerId, ResourceId resource, long token, String by) implements CoordinationRequest {

        @Override
        public List<Bytes> names() {
            return List.of(resource.name());
        }
    }

    private static List<Bytes> namesOf(List<ResourceRequest> resources) {
        return resources.stream().map(ResourceRequest::name).toList();
    }

    private static void validateValue(Bytes value) {
        require(
                value.length() <= VALUE_BYTES_MAX,
                "the value has " + value.length() + " bytes, at most " + VALUE_BYTES_MAX + " are allowed");
    }

    private static void validateResources(List<ResourceRequest> resources) {
        require(!resources.isEmpty(), "the request has no resource: name at least one");
        require(
                resources.size() <= PARTS_MAX,
                resources.size() + " resources at once, at most " + PARTS_MAX + " are allowed: use fewer stripes");
        var seen = new TreeSet<ResourceRequest>(
                Comparator.comparing(ResourceRequest::resourceType).thenComparing(ResourceRequest::name));
        for (ResourceRequest resourceRequest : resources) {
            require(
                    seen.add(resourceRequest),
                    "the " + resourceRequest.resourceType().word() + " " + resourceRequest.name() + " is named twice");
        }
    }
}
