package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.state.model.CheckId;
import java.util.List;

/// Assigns each check to one member (rendezvous hashing). When a member fails, its checks are divided
/// among the others, and no other check moves.
final class Distribution {
    private Distribution() {}

    /// Returns the id of the member that runs the check.
    ///
    /// @param members the ids of the candidates; must not be empty
    static long memberFor(CheckId check, List<Long> members) {
        long hash =
                check.node().hashCode() * 0x1_0000_0001L ^ (long) check.name().hashCode() << Short.SIZE;
        long best = members.getFirst();
        for (long member : members) {
            if (Long.compareUnsigned(mixed(hash ^ mixed(member)), mixed(hash ^ mixed(best))) > 0) {
                best = member;
            }
        }
        return best;
    }

    /// Mixes the bits of a value, as SplitMix64 does, so that each input bit affects all output
    /// bits.
    private static long mixed(long value) {
        long mixed = value + 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ mixed >>> 30) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
        return mixed ^ mixed >>> 31;
    }
}
