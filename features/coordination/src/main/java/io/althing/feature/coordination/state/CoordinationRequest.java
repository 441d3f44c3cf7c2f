package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationReason.require;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// A request to the coordination module. Each is one command of the log and has one
/// [CoordinationResponse].
public sealed interface CoordinationRequest extends Validated {
    /// The largest number of resources in one request.
    int PARTS_MAX = 256;

    int VALUE_BYTES_MAX = 64 << 10;

    /// The longest hold or lock delay: ten years.
    long SECONDS_MAX = 315_360_000L;

    /// Returns the names that the request affects. A caller needs the permission to write each.
    List<Bytes> names();

    @Override
    default void validate() {}

    /// Sets lock delay, label and user of a session, whose lease exists.
    ///
    /// @param lockDelaySeconds how long its resources stay locked after it expires; 0 for no delay
    /// @param label for operators: which program this is
    /// @param user empty if it is not known
    record DescribeSession(long session, long lockDelaySeconds, String label, String user)
            implements CoordinationRequest {
        public DescribeSession(long session, long lockDelaySeconds, String label) {
            this(session, lockDelaySeconds, label, "");
        }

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

    /// Acquires all resources at once, or waits until that is possible.
    ///
    /// @param request identifies the request among those of its owner: the same one again has no
    ///     further effect
    /// @param options how to wait and hold
    /// @param value of an election, for its observers; else empty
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
        }
    }

    /// @param waits whether to wait in the queue; else the response is [CoordinationResponse.Busy]
    /// @param barges whether to overtake waiting requests if the resource is free
    /// @param priority waiting requests of higher priority are served first
    /// @param holdSeconds released automatically after this time; 0 for never
    /// @param permits to create a semaphore or barrier with; 0 if it must exist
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

    /// Releases all resources.
    ///
    /// @param isRetry whether the request may have been applied already; resources that are not
    ///     held any more are then no error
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

    /// Cancels a waiting request. It is also refused if it arrives later, while its session lasts. If a
    /// part of it was granted and then released by force, the rest is released.
    ///
    /// @param resources as in the request
    /// @param releasesIfGranted whether to release what was granted meanwhile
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

    /// Changes the value of an election that the owner holds.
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
    /// @param request identifies the request among those of all clients: choose a random number
    /// @param expected the required value, for [CounterChange#COMPARE_AND_SET]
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
        COUNT_DOWN
    }

    /// Acquires a worker number that no other owner has; the same one again, if the owner has one
    /// already.
    ///
    /// @param limit worker numbers are below this
    record AcquireWorkerNumber(OwnerId ownerId, Bytes pool, int limit) implements CoordinationRequest {
        @Limit(of = "permits of a semaphore")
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

    /// Extends the time up to which ids may be made with a worker number.
    ///
    /// @param untilMillis since 1970; an earlier time than before has no effect
    /// @param isRelease whether to release the number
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

    /// Takes permits of a rate limit, as many as are available.
    ///
    /// @param wanted at most so many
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

    /// @param permits in each period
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

    /// Changes the number of permits of a semaphore. Permits that are held beyond it stay held
    /// until they are released.
    ///
    /// @param semaphore its units are the permits
    record ResizeSemaphore(ResourceRequest semaphore) implements CoordinationRequest {
        @Override
        public void validate() {
            require(semaphore.resourceType() == ResourceType.SEMAPHORE, "only a semaphore has permits");
        }

        @Override
        public List<Bytes> names() {
            return List.of(semaphore.name());
        }
    }

    /// Releases what another owner holds of one resource.
    ///
    /// @param ownerId the holder
    /// @param token of that hold: one that was acquired later is not released
    /// @param by the user who does it, for the notification of the holder; empty if it is not known
    record ForceRelease(OwnerId ownerId, ResourceId resource, long token, String by) implements CoordinationRequest {
        public ForceRelease(OwnerId who, ResourceId resource, long token) {
            this(who, resource, token, "");
        }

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
