import apache.rocketmq.v2.MQService;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/// Writes the descriptions of RocketMQ's messages, which its published classes contain, to a file. The
/// build generates classes for the current protobuf from it.
final class DescriptorFile {
    private DescriptorFile() {}

    public static void main(String[] arguments) throws IOException {
        Map<String, FileDescriptorProto> files = new LinkedHashMap<>();
        add(MQService.getDescriptor(), files);
        Path file = Path.of(arguments[0]);
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.write(
                file,
                FileDescriptorSet.newBuilder()
                        .addAllFile(files.values())
                        .build()
                        .toByteArray());
    }

    /// Adds a file after those that it imports. The build has protobuf's own ones.
    private static void add(FileDescriptor file, Map<String, FileDescriptorProto> files) {
        if (!file.getName().startsWith("google/")) {
            file.getDependencies().forEach(each -> add(each, files));
            files.put(file.getName(), file.toProto());
        }
    }
}
