package io.althing.acceptance.differential;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Each server assigns random ids to its members. Tests use small numbers in the order in which the
/// members appeared: 1 is the server itself.
final class MemberIds {
    /// Numbers from here on are used unchanged; no member has them.
    static final long UNKNOWN = 1_000;

    /// Stands for the newest member, one less for the member before it, and so on.
    static final long LATEST = -1;

    private final List<Long> known = new ArrayList<>();

    MemberIds(MemberListResponse atFirst) {
        atFirst.getMembersList().forEach(each -> known.add(each.getID()));
    }

    /// The number of this id.
    long numberOf(long id) {
        if (id == 0 || id >= UNKNOWN && id < 2 * UNKNOWN) {
            return id;
        }
        if (!known.contains(id)) {
            known.add(id);
        }
        return known.indexOf(id) + 1;
    }

    /// Replaces numbers in the request by real ids.
    Message withRealIds(Message request) {
        FieldDescriptor field = idOf(request);
        if (field == null) {
            return request;
        }
        long number = (long) request.getField(field);
        long index = number < 0 ? known.size() + number - LATEST - 1 : number - 1;
        boolean isKnown = index >= 0 && index < known.size() && (number > 0 || index > 0);
        long id = isKnown ? known.get((int) index) : number < 0 ? UNKNOWN : number;
        return request.toBuilder().setField(field, id).build();
    }

    private static @Nullable FieldDescriptor idOf(Message request) {
        String name = request.getDescriptorForType().getName();
        return switch (name) {
            case "AlarmRequest" -> request.getDescriptorForType().findFieldByName("memberID");
            case "MoveLeaderRequest" -> request.getDescriptorForType().findFieldByName("targetID");
            case "MemberUpdateRequest", "MemberRemoveRequest", "MemberPromoteRequest" ->
                request.getDescriptorForType().findFieldByName("ID");
            default -> null;
        };
    }

    /// Replaces the member's id by its number. The server's own addresses are removed.
    Member withNumber(Member member) {
        long number = numberOf(member.getID());
        Member.Builder numbered = member.toBuilder().setID(number);
        if (number == 1) {
            numbered.clearPeerURLs().addAllPeerURLs(placeholders(member.getPeerURLsCount()));
            numbered.clearClientURLs().addAllClientURLs(placeholders(member.getClientURLsCount()));
        }
        return numbered.build();
    }

    private static List<String> placeholders(int count) {
        return Collections.nCopies(count, "somewhere");
    }
}
