package io.althing.platform.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import dev.harrel.jsonschema.ValidatorFactory;
import dev.harrel.jsonschema.providers.GsonNode;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.grpc.JsonRoute;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.SwaggerParseResult;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class OpenApiDocumentTest {
    private static List<JsonRoute> routes;
    private static String document;
    private static SwaggerParseResult parsed;

    @BeforeAll
    static void generate() {
        try (SoloMember member = new SoloMember();
                ProtocolContext context = new ProtocolContext(member, TestOptions.DEFAULT);
                Protocol protocol = NativeFixture.start(context)) {
            routes = protocol.jsonRoutes();
            document = OpenApiDocument.of(new NativeMethods(protocol.services(), List.of()).byPath());
        }
        parsed = new OpenAPIV3Parser().readContents(document);
    }

    @Test
    void swaggersParserFindsNoProblemAndEveryRoute() {
        assertThat(parsed.getMessages()).isEmpty();
        assertThat(parsed.getOpenAPI().getPaths())
                .containsOnlyKeys(routes.stream().map(JsonRoute::path).toList());
    }

    @Test
    void commentsAndPermissionsAreDescribed() {
        Operation publish = parsed.getOpenAPI()
                .getPaths()
                .get("/althing/v1/messaging/publish")
                .getPost();
        assertThat(publish.getDescription())
                .startsWith("Sends messages atomically: all of them, or none.")
                .endsWith("Permission: WRITE on topic/TOPIC.");
        assertThat(publish.getExtensions())
                .containsEntry("x-althing-permission", Map.of("access", "WRITE", "keys", "topic/TOPIC"));
        Schema<?> consume = parsed.getOpenAPI().getComponents().getSchemas().get("althing.v1.ConsumeRequest");
        assertThat(consume.getProperties().get("topic").getDescription())
                .isEqualTo("The topic to consume. Set it only in the first request.");
    }

    @Test
    void messagesWithAllTheirFieldsComplyWithTheSchemas() throws IOException {
        var validator = new ValidatorFactory()
                .withJsonNodeFactory(new GsonNode.Factory())
                .createValidator();
        var schemas = JsonParser.parseString(document.replace("#/components/schemas/", "#/$defs/"))
                .getAsJsonObject()
                .getAsJsonObject("components")
                .getAsJsonObject("schemas");
        // Otherwise a field that the document lacks would pass.
        schemas.asMap().values().forEach(each -> each.getAsJsonObject().addProperty("additionalProperties", false));
        validator.registerSchema(URI.create("urn:api"), "{\"$defs\":" + schemas + "}");
        for (JsonRoute route : routes) {
            for (Descriptor type : List.of(route.request(), route.response())) {
                String json = JsonFormat.printer().preservingProtoFieldNames().print(filled(type));
                var result = validator.validate(URI.create("urn:api#/$defs/" + type.getFullName()), json);
                assertThat(result.getErrors()).as(type.getName()).isEmpty();
            }
        }
    }

    private static DynamicMessage filled(Descriptor type) {
        var message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            Object value = switch (field.getJavaType()) {
                case INT -> 1;
                case LONG -> 1L;
                case FLOAT -> 1.5f;
                case DOUBLE -> 1.5;
                case BOOLEAN -> true;
                case STRING -> "a";
                case BYTE_STRING -> ByteString.copyFromUtf8("a");
                case ENUM -> field.getEnumType().getValues().getLast();
                case MESSAGE -> filled(field.getMessageType());
            };
            message.setField(field, field.isRepeated() ? List.of(value) : value);
        }
        return message.build();
    }

    @Test
    void aCommentBelongsToTheDeclarationDirectlyBelowIt() {
        var comments = ProtoComments.parse("p", """
                // The file.
                syntax = "proto3";
                service S {
                  // First line,
                  // second line.
                  rpc A(M) returns (M) {
                    option (method) = {keys: "a}; // b"};
                  }
                  // A heading.

                  rpc B(M) returns (M);
                }
                message M {
                  /* { */
                  oneof one {
                    // In a oneof.
                    string message = 1; // Behind it.
                    int32 b = 2;
                  }
                  enum E {
                    // A value.
                    V = 0;
                  }
                  // A map.
                  map<string, string> c = 3 [deprecated = true];
                }
                """);
        comments.values().removeIf(String::isEmpty);
        assertThat(comments)
                .isEqualTo(Map.of(
                        "p.syntax", "The file.",
                        "p.S.A", "First line,\nsecond line.",
                        "p.M.message", "In a oneof.",
                        "p.M.E.V", "A value.",
                        "p.M.c", "A map."));
    }
}
