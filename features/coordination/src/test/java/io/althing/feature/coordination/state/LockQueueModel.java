package io.althing.feature.coordination.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A simple model of [LockManager]: holds and waiting requests as lists that are checked from the
/// start after every change.
final class LockQueueModel {
    /// What an owner holds of a resource.
    private static final class Has {
        int alone;
        int shared;

        long taken() {
            return alone > 0 ? ResourceRequest.ALL : shared;
        }
    }

    record Waits(OwnerId who, long request, List<ResourceRequest> resources) {}

    private final Map<String, Integer> permits;
    private final Map<String, TreeMap<String, Has>> held = new TreeMap<>();
    private final Map<String, Long> sessions = new TreeMap<>();
    final List<Waits> line = new ArrayList<>();

    /// @param permits of the semaphores
    LockQueueModel(Map<String, Integer> permits) {
        this.permits = permits;
    }

    private static String name(ResourceRequest resourceRequest) {
        return resourceRequest.resourceType() + " " + resourceRequest.name();
    }

    private static String name(OwnerId who) {
        return who.session() + " " + who.owner();
    }

    private Has has(ResourceRequest resourceRequest, OwnerId who) {
        return held.getOrDefault(name(resourceRequest), new TreeMap<>()).get(name(who));
    }

    boolean holds(ResourceRequest resourceRequest, OwnerId who) {
        return has(resourceRequest, who) != null;
    }

    boolean holdsAlone(ResourceRequest resourceRequest, OwnerId who) {
        var has = has(resourceRequest, who);
        return has != null && has.alone > 0;
    }

    boolean has(ResourceRequest resourceRequest, OwnerId who, int alone, int shared) {
        var has = has(resourceRequest, who);
        return has != null && has.alone == alone && has.shared == shared;
    }

    int holders(ResourceRequest resourceRequest) {
        return held.getOrDefault(name(resourceRequest), new TreeMap<>()).size();
    }

    /// Returns whether it is granted; else it waits.
    boolean acquire(OwnerId who, long request, List<ResourceRequest> resourceRequests) {
        line.removeIf(each -> each.who.equals(who));
        serve();
        if (isServable(who, resourceRequests, line)) {
            take(who, resourceRequests);
            return true;
        }
        line.add(new Waits(who, request, resourceRequests));
        return false;
    }

    /// @param before waiting requests that are served first
    private boolean isServable(OwnerId who, List<ResourceRequest> resourceRequests, List<Waits> before) {
        for (ResourceRequest resourceRequest : resourceRequests) {
            if (resourceRequest.resourceType().isReentrant() && holds(resourceRequest, who)) {
                continue;
            }
            for (Waits each : before) {
                if (each.resources.stream().anyMatch(other -> other.id().equals(resourceRequest.id()))) {
                    return false;
                }
            }
            long capacity = resourceRequest.resourceType() == ResourceType.SEMAPHORE
                    ? permits.getOrDefault(name(resourceRequest), 0)
                    : ResourceRequest.ALL;
            long taken = held.getOrDefault(name(resourceRequest), new TreeMap<>()).values().stream()
                    .mapToLong(Has::taken)
                    .sum();
            if (taken + resourceRequest.units() > capacity) {
                return false;
            }
        }
        return true;
    }

    private void take(OwnerId who, List<ResourceRequest> resourceRequests) {
        for (ResourceRequest resourceRequest : resourceRequests) {
            var has = held.computeIfAbsent(name(resourceRequest), _ -> new TreeMap<>())
                    .computeIfAbsent(name(who), _ -> new Has());
            if (resourceRequest.isExclusive()) {
                has.alone++;
            } else {
                has.shared += resourceRequest.units();
            }
            sessions.put(name(who), who.session());
        }
    }

    boolean release(OwnerId who, ResourceRequest resourceRequest) {
        var has = has(resourceRequest, who);
        if (has == null || (resourceRequest.isExclusive() ? has.alone == 0 : has.shared < resourceRequest.units())) {
            return false;
        }
        if (resourceRequest.isExclusive()) {
            has.alone--;
        } else {
            has.shared -= resourceRequest.units();
        }
        if (has.taken() == 0) {
            held.getOrDefault(name(resourceRequest), new TreeMap<>()).remove(name(who));
        }
        serve();
        return true;
    }

    void cancel(OwnerId who) {
        line.removeIf(each -> each.who.equals(who));
        serve();
    }

    void end(long session) {
        line.removeIf(each -> each.who.session() == session);
        held.values().forEach(all -> all.keySet().removeIf(who -> sessions.get(who) == session));
        serve();
    }

    private void serve() {
        for (int i = 0; i < line.size(); i++) {
            var next = line.get(i);
            if (isServable(next.who, next.resources, line.subList(0, i))) {
                line.remove(i);
                take(next.who, next.resources);
                i = -1;
            }
        }
    }
}
