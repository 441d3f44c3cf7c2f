package io.althing.console;

import com.google.protobuf.DescriptorProtos.FieldOptions.JSType;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Generates the TypeScript types and calls of the native API. The console imports them from `#api`:
///
///     const { topics } = await api.messaging.listTopics({ limit: 10 });
///
/// Field names are in camel case. JSON omits default values and has 64-bit numbers as strings; the generated readers
/// restore both. `int64` becomes a number. Other 64-bit types and fields with `jstype = JS_STRING` stay decimal
/// strings, because they use more digits than a number has. Only `optional` fields can be undefined.
public final class ApiGenerator {
    private static final String PACKAGE = "althing.v1";
    private static final String RUNTIME = "../../src/main/web/api";
    private static final Pattern WORD_START = Pattern.compile("_(.)");

    /// The arguments of these two templates are the path, the type of the request and the type of the response.
    private static final String UNARY_CALL =
            "(request: gateway.Request<messages.%2$s>) => gateway.ask('%1$s', request).then(messages.read%3$s)";

    private static final String STREAMING_CALL = """
            (request: gateway.Request<messages.%2$s>, take: (result: messages.%3$s) => boolean | void, \
            stop: AbortSignal) => gateway.follow('%1$s', request, (json) => take(messages.read%3$s(json)), stop)""";

    /// @param name the type in TypeScript
    /// @param reader turns an expression for a JSON value into an expression of this type
    private record Type(String name, UnaryOperator<String> reader) {
        static Type withDefault(String name, String defaultValue) {
            return new Type(name, json -> json + " ?? " + defaultValue);
        }

        String read(String json) {
            return reader.apply(json);
        }
    }

    private ApiGenerator() {}

    /// @param arguments the descriptor set that protoc has written, with its imports; and the output folder
    public static void main(String[] arguments) throws IOException, DescriptorValidationException {
        Map<String, FileDescriptor> files = readDescriptors(Path.of(arguments[0]));
        FieldDescriptor policy = files.get("althing/v1/options.proto").findExtensionByName("method");
        Path output = Files.createDirectories(Path.of(arguments[1]));
        List<String> messages = new ArrayList<>(List.of("import { fromBase64 } from '" + RUNTIME + "/bytes';"));
        List<String> services = new ArrayList<>();
        for (FileDescriptor file : files.values()) {
            if (!file.getPackage().equals(PACKAGE)) {
                continue;
            }
            file.getEnumTypes().forEach(type -> declare(type, messages));
            file.getMessageTypes().forEach(type -> declare(type, messages));
            // A service is a module and not an object, so that the bundle has only the calls that it uses.
            for (ServiceDescriptor service : file.getServices()) {
                String module = service.getName() + "Service";
                write(output, module, calls(service, policy));
                services.add("export * as %s from './%s';".formatted(camelCase(service.getName()), module));
            }
        }
        write(output, "messages", messages);
        write(output, "services", services);
        write(output, "index", List.of("export * from './messages';", "export * as api from './services';"));
    }

    private static Map<String, FileDescriptor> readDescriptors(Path set)
            throws IOException, DescriptorValidationException {
        Map<String, FileDescriptor> files = new TreeMap<>();
        // protoc lists each file after the files that it imports.
        for (FileDescriptorProto file :
                FileDescriptorSet.parseFrom(Files.readAllBytes(set)).getFileList()) {
            FileDescriptor[] imports =
                    file.getDependencyList().stream().map(files::get).toArray(FileDescriptor[]::new);
            files.put(file.getName(), FileDescriptor.buildFrom(file, imports));
        }
        return files;
    }

    private static void declare(EnumDescriptor type, List<String> lines) {
        String values = type.getValues().stream()
                .map(value -> '"' + value.getName() + '"')
                .collect(Collectors.joining(","));
        lines.add("export const %s = [%s] as const;".formatted(nameOf(type), values));
        lines.add("export type %1$s = (typeof %1$s)[number];".formatted(nameOf(type)));
    }

    private static void declare(Descriptor message, List<String> lines) {
        if (message.getOptions().getMapEntry()) {
            return;
        }
        lines.add("export interface %s {".formatted(nameOf(message)));
        for (FieldDescriptor field : message.getFields()) {
            lines.add("  readonly %s: %s;"
                    .formatted(camelCase(field.getName()), typeOf(field).name()));
        }
        lines.add("}");
        String parameter = message.getFields().isEmpty() ? "_json" : "json";
        lines.add("export function read%1$s(%2$s: any = {}): %1$s {".formatted(nameOf(message), parameter));
        lines.add("  return {");
        for (FieldDescriptor field : message.getFields()) {
            lines.add("    %s: %s,"
                    .formatted(camelCase(field.getName()), typeOf(field).read("json." + field.getName())));
        }
        lines.add("  };");
        lines.add("}");
        message.getEnumTypes().forEach(type -> declare(type, lines));
        message.getNestedTypes().forEach(type -> declare(type, lines));
    }

    private static Type typeOf(FieldDescriptor field) {
        if (field.isMapField()) {
            Type value = elementTypeOf(field.getMessageType().findFieldByName("value"));
            String reader = "Object.fromEntries(Object.entries<any>(%s ?? {}).map(([key, each]) => [key, %s]))";
            return new Type(
                    "Readonly<Record<string, " + value.name() + ">>",
                    json -> reader.formatted(json, value.read("each")));
        }
        Type element = elementTypeOf(field);
        if (field.isRepeated()) {
            String reader = "(%s ?? []).map((each: any) => %s)";
            return new Type("readonly " + element.name() + "[]", json -> reader.formatted(json, element.read("each")));
        }
        // An optional field is the only member of a oneof.
        if (field.getContainingOneof() != null) {
            return new Type(
                    element.name() + " | undefined",
                    json -> json + " === undefined ? undefined : " + element.read(json));
        }
        return element;
    }

    private static Type elementTypeOf(FieldDescriptor field) {
        Type decimal = Type.withDefault("string", "'0'");
        if (field.getOptions().getJstype() == JSType.JS_STRING) {
            return decimal;
        }
        return switch (field.getType()) {
            case STRING -> Type.withDefault("string", "''");
            case BOOL -> Type.withDefault("boolean", "false");
            case BYTES -> new Type("Uint8Array", json -> "fromBase64(" + json + ")");
            case DOUBLE, FLOAT, INT32, UINT32, SINT32, FIXED32, SFIXED32 -> Type.withDefault("number", "0");
            case INT64 -> new Type("number", json -> "Number(" + json + " ?? 0)");
            case UINT64, SINT64, FIXED64, SFIXED64 -> decimal;
            case ENUM ->
                Type.withDefault(
                        nameOf(field.getEnumType()),
                        "'" + field.getEnumType().findValueByNumber(0).getName() + "'");
            case MESSAGE, GROUP -> {
                String name = nameOf(field.getMessageType());
                yield new Type(name, json -> "read" + name + "(" + json + ")");
            }
        };
    }

    private static List<String> calls(ServiceDescriptor service, FieldDescriptor policy) throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                "import * as gateway from '" + RUNTIME + "/gateway';", "import * as messages from './messages';"));
        for (MethodDescriptor method : service.getMethods()) {
            String call = method.isServerStreaming() ? STREAMING_CALL : UNARY_CALL;
            String code = call.formatted(
                    pathOf(method, policy), nameOf(method.getInputType()), nameOf(method.getOutputType()));
            // The name of a method, such as `export`, may be a reserved word.
            lines.add("const call%s = %s;".formatted(method.getName(), code));
            lines.add("export { call%s as %s };".formatted(method.getName(), camelCase(method.getName())));
        }
        return lines;
    }

    /// Returns the path of the method's JSON route: the one in its policy, or else one that is derived from its name.
    private static String pathOf(MethodDescriptor method, FieldDescriptor policy) throws IOException {
        DynamicMessage.Builder options = DynamicMessage.newBuilder(policy.getMessageType());
        for (var bytes : method.getOptions()
                .getUnknownFields()
                .getField(policy.getNumber())
                .getLengthDelimitedList()) {
            options.mergeFrom(bytes);
        }
        String declared = (String) options.getField(policy.getMessageType().findFieldByName("path"));
        String derived = kebabCase(method.getService().getName()) + "/" + kebabCase(method.getName());
        return "/althing/v1/" + (declared.isEmpty() ? derived : declared);
    }

    private static String nameOf(GenericDescriptor type) {
        if (!type.getFile().getPackage().equals(PACKAGE)) {
            throw new IllegalArgumentException(
                    "The console cannot read " + type.getFullName() + ". Use a type of the package " + PACKAGE + ".");
        }
        return type.getFullName().substring(PACKAGE.length() + 1).replace('.', '_');
    }

    private static String camelCase(String name) {
        String rest = WORD_START
                .matcher(name.substring(1))
                .replaceAll(start -> start.group(1).toUpperCase(Locale.ROOT));
        return Character.toLowerCase(name.charAt(0)) + rest;
    }

    private static String kebabCase(String name) {
        return name.replaceAll("(?<=.)(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    }

    private static void write(Path folder, String module, List<String> lines) throws IOException {
        Files.writeString(
                folder.resolve(module + ".ts"), "// Generated by ApiGenerator.\n" + String.join("\n", lines) + "\n");
    }
}
