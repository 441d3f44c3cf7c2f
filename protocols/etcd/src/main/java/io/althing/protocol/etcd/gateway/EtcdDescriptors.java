package io.althing.protocol.etcd.gateway;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.ArrayList;
import java.util.List;

/// The protobuf descriptors of etcd's messages, extended by the fields and messages that the
/// generated classes lack. The JSON gateway needs their names.
final class EtcdDescriptors {
    private static final String PACKAGE = ".etcdserverpb.";

    private final FileDescriptor file;

    /// @param generated the file descriptor of the generated classes
    EtcdDescriptors(FileDescriptor generated) {
        FileDescriptorProto.Builder extended = generated.toProto().toBuilder();
        fields(extended, "WatchCreateRequest", number("watch_id", 7), flag("fragment", 8));
        fields(extended, "WatchResponse", flag("fragment", 7));
        fields(extended, "MemberListRequest", flag("linearizable", 1));
        fields(extended, "HashKVResponse", number("hash_revision", 4));
        fields(
                extended,
                "StatusResponse",
                text("storageVersion", 11),
                number("dbSizeQuota", 12),
                message("downgradeInfo", 13, "DowngradeInfo"));
        add(extended, "DowngradeInfo", flag("enabled", 1), text("targetVersion", 2));
        fields(extended, "SnapshotResponse", text("version", 4));
        fields(extended, "AuthUserAddRequest", message("options", 3, "UserAddOptions"), text("hashedPassword", 4));
        fields(extended, "AuthUserChangePasswordRequest", text("hashedPassword", 3));
        add(extended, "UserAddOptions", flag("no_password", 1));
        add(extended, "AuthStatusRequest");
        add(
                extended,
                "AuthStatusResponse",
                header(),
                flag("enabled", 2),
                field("authRevision", 3, FieldDescriptorProto.Type.TYPE_UINT64));
        add(extended, "LeaseLeasesRequest");
        add(extended, "LeaseStatus", number("ID", 1));
        add(
                extended,
                "LeaseLeasesResponse",
                header(),
                message("leases", 2, "LeaseStatus").setLabel(Label.LABEL_REPEATED));
        add(extended, "DowngradeRequest", number("action", 1), text("version", 2));
        add(extended, "DowngradeResponse", header(), text("version", 2));
        value(extended, "AlarmType", "CORRUPT", 2);
        leaseCompares(extended);
        this.file = build(generated, extended);
    }

    /// Adds the target `LEASE` to the message `Compare`, and adds the field `lease` to its existing
    /// `oneof`.
    private static void leaseCompares(FileDescriptorProto.Builder file) {
        DescriptorProto.Builder compare = builder(file, "Compare");
        for (EnumDescriptorProto.Builder each : compare.getEnumTypeBuilderList()) {
            if (each.getName().equals("CompareTarget")) {
                each.addValue(
                        EnumValueDescriptorProto.newBuilder().setName("LEASE").setNumber(4));
            }
        }
        compare.addField(number("lease", 8).setOneofIndex(0));
    }

    private static FileDescriptor build(FileDescriptor generated, FileDescriptorProto.Builder extended) {
        List<FileDescriptor> dependencies = new ArrayList<>(generated.getDependencies());
        try {
            return FileDescriptor.buildFrom(extended.build(), dependencies.toArray(FileDescriptor[]::new));
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException("the added fields do not fit the generated descriptor", e);
        }
    }

    /// Returns the descriptor of the message with this name.
    ///
    /// @throws IllegalStateException if there is no such message
    Descriptor message(String name) {
        Descriptor found = file.findMessageTypeByName(name);
        if (found == null) {
            throw new IllegalStateException("there is no message " + name);
        }
        return found;
    }

    private static DescriptorProto.Builder builder(FileDescriptorProto.Builder file, String message) {
        return file.getMessageTypeBuilderList().stream()
                .filter(each -> each.getName().equals(message))
                .findFirst()
                .orElseThrow();
    }

    private static void fields(
            FileDescriptorProto.Builder file, String message, FieldDescriptorProto.Builder... fields) {
        DescriptorProto.Builder builder = builder(file, message);
        for (FieldDescriptorProto.Builder field : fields) {
            boolean isKnown = builder.getFieldList().stream().anyMatch(each -> each.getNumber() == field.getNumber());
            if (!isKnown) {
                builder.addField(field);
            }
        }
    }

    private static void add(FileDescriptorProto.Builder file, String message, FieldDescriptorProto.Builder... fields) {
        DescriptorProto.Builder builder = DescriptorProto.newBuilder().setName(message);
        for (FieldDescriptorProto.Builder field : fields) {
            builder.addField(field);
        }
        file.addMessageType(builder);
    }

    private static void value(FileDescriptorProto.Builder file, String type, String name, int number) {
        for (EnumDescriptorProto.Builder each : file.getEnumTypeBuilderList()) {
            if (each.getName().equals(type)) {
                each.addValue(
                        EnumValueDescriptorProto.newBuilder().setName(name).setNumber(number));
            }
        }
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
