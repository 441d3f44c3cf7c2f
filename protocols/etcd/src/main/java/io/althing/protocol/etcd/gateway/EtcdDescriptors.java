package io.althing.protocol.etcd.gateway;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.List;

/// The protobuf descriptors of etcd's messages, extended by the fields and messages that the
/// generated classes lack. The JSON gateway needs their names.
final class EtcdDescriptors {
    private static final String PACKAGE = ".etcdserverpb.";

    private final FileDescriptorProto.Builder extended;
    private final FileDescriptor file;

    /// @param generated the file descriptor of the generated classes
    EtcdDescriptors(FileDescriptor generated) {
        this.extended = generated.toProto().toBuilder();
        fields("WatchCreateRequest", number("watch_id", 7), flag("fragment", 8));
        fields("WatchResponse", flag("fragment", 7));
        fields("MemberListRequest", flag("linearizable", 1));
        fields("HashKVResponse", number("hash_revision", 4));
        fields(
                "StatusResponse",
                text("storageVersion", 11),
                number("dbSizeQuota", 12),
                message("downgradeInfo", 13, "DowngradeInfo"));
        add("DowngradeInfo", flag("enabled", 1), text("targetVersion", 2));
        fields("SnapshotResponse", text("version", 4));
        fields("AuthUserAddRequest", message("options", 3, "UserAddOptions"), text("hashedPassword", 4));
        fields("AuthUserChangePasswordRequest", text("hashedPassword", 3));
        add("UserAddOptions", flag("no_password", 1));
        add("AuthStatusRequest");
        add(
                "AuthStatusResponse",
                header(),
                flag("enabled", 2),
                field("authRevision", 3, FieldDescriptorProto.Type.TYPE_UINT64));
        add("LeaseLeasesRequest");
        add("LeaseStatus", number("ID", 1));
        add("LeaseLeasesResponse", header(), message("leases", 2, "LeaseStatus").setLabel(Label.LABEL_REPEATED));
        add("DowngradeRequest", number("action", 1), text("version", 2));
        add("DowngradeResponse", header(), text("version", 2));
        value(extended.getEnumTypeBuilderList(), "AlarmType", "CORRUPT", 2);
        value(builder("Compare").getEnumTypeBuilderList(), "CompareTarget", "LEASE", 4);
        // The field joins the existing `oneof` of the message.
        builder("Compare").addField(number("lease", 8).setOneofIndex(0));
        try {
            this.file = FileDescriptor.buildFrom(
                    extended.build(), generated.getDependencies().toArray(FileDescriptor[]::new));
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException("the added fields do not fit the generated descriptor", e);
        }
    }

    /// Returns the descriptor of the message with this name.
    ///
    /// @throws IllegalStateException if there is no such message
    FileDescriptor file() {
        return file;
    }

    private DescriptorProto.Builder builder(String message) {
        return extended.getMessageTypeBuilderList().stream()
                .filter(each -> each.getName().equals(message))
                .findFirst()
                .orElseThrow();
    }

    private void fields(String message, FieldDescriptorProto.Builder... fields) {
        DescriptorProto.Builder builder = builder(message);
        for (FieldDescriptorProto.Builder field : fields) {
            boolean isKnown = builder.getFieldList().stream().anyMatch(each -> each.getNumber() == field.getNumber());
            if (!isKnown) {
                builder.addField(field);
            }
        }
    }

    private void add(String message, FieldDescriptorProto.Builder... fields) {
        List.of(fields).forEach(extended.addMessageTypeBuilder().setName(message)::addField);
    }

    private static void value(List<EnumDescriptorProto.Builder> enums, String type, String name, int number) {
        enums.stream()
                .filter(each -> each.getName().equals(type))
                .forEach(each -> each.addValueBuilder().setName(name).setNumber(number));
    }

    private static FieldDescriptorProto.Builder field(String name, int number, FieldDescriptorProto.Type type) {
        return FieldDescriptorProto.newBuilder()
                .setName(name)
                .setNumber(number)
                .setType(type)
                .setLabel(Label.LABEL_OPTIONAL);
    }

    private static FieldDescriptorProto.Builder number(String name, int number) {
        return field(name, number, FieldDescriptorProto.Type.TYPE_INT64);
    }

    private static FieldDescriptorProto.Builder flag(String name, int number) {
        return field(name, number, FieldDescriptorProto.Type.TYPE_BOOL);
    }

    private static FieldDescriptorProto.Builder text(String name, int number) {
        return field(name, number, FieldDescriptorProto.Type.TYPE_STRING);
    }

    private static FieldDescriptorProto.Builder message(String name, int number, String type) {
        return field(name, number, FieldDescriptorProto.Type.TYPE_MESSAGE).setTypeName(PACKAGE + type);
    }

    private static FieldDescriptorProto.Builder header() {
        return message("header", 1, "ResponseHeader");
    }
}
