package io.althing.feature.config.service;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonLocation;
import io.althing.feature.config.state.PropertiesText;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.format.json.JsonDialect;
import io.althing.platform.expansion.JsonText;
import io.althing.platform.program.ProgramException;
import java.io.IOException;
import java.io.StringReader;
import java.util.MissingResourceException;
import java.util.regex.Pattern;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/// Checks whether a properties, YAML, JSON or XML file is well-formed. It expands neither aliases
/// nor entities, and does not convert numbers.
final class SyntaxCheck {
    /// Matches the marks around a secret. They are removed before the check, because programs
    /// receive the file without them.
    private static final Pattern SECRET_MARK = Pattern.compile("\\{/?althing-encrypt}");

    private static final int XML_DEPTH_MAX = 100;
    private static final int XML_ATTRIBUTES_MAX = 200;

    private SyntaxCheck() {}

    /// Returns a description of the file's syntax error, or the empty string if there is none or
    /// the format is not checked.
    static String problem(NamespaceFile file) {
        String text = SECRET_MARK.matcher(file.text()).replaceAll("");
        return switch (file.format()) {
            case PROPERTIES -> inProperties(text);
            case YAML -> inYaml(text);
            case JSON -> inJson(text);
            case XML -> inXml(text);
            case TOML, HTML, TEXT -> "";
        };
    }

    private static String inProperties(String text) {
        try {
            PropertiesText.parse(text);
            return "";
        } catch (IllegalArgumentException _) {
            return "it has an escape \\u without four hexadecimal digits: write a backslash as \\\\";
        }
    }

    private static String inXml(String text) {
        var factory = XMLInputFactory.newDefaultFactory();
        // Without these settings, a file could make the member read other files or expand entities.
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_REPLACING_ENTITY_REFERENCES, false);
        factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, false);
        factory.setProperty("jdk.xml.maxElementDepth", XML_DEPTH_MAX);
        factory.setProperty("jdk.xml.elementAttributeLimit", XML_ATTRIBUTES_MAX);
        try {
            var reader = factory.createXMLStreamReader(new StringReader(text.replaceFirst("^\uFEFF", "")));
            while (reader.hasNext()) {
                reader.next();
            }
            return "";
        } catch (XMLStreamException e) {
            var place = e.getLocation();
            String position = place == null || place.getLineNumber() < 1
                    ? ""
                    : " in line " + place.getLineNumber() + ", column " + place.getColumnNumber();
            return "it is not valid XML" + position + ": "
                    + String.valueOf(e.getMessage())
                            .replaceFirst("(?s)^.*?Message: ", "")
                            .replaceFirst("\\.$", "");
        } catch (MissingResourceException _) {
            // The JDK's parser has no message for some errors in a document type declaration.
            return "it is not valid XML: its DOCTYPE is malformed";
        }
    }

    private static String inYaml(String text) {
        try {
            var documents = LimitedParser.composer(text, LoadSettings.builder().build());
            while (documents.hasNext()) {
                if (documents.next() instanceof ScalarNode scalar
                        && !scalar.getValue().isEmpty()) {
                    return "as YAML it is one text without keys: write `key: value`, or choose another format";
                }
            }
            return "";
        } catch (MarkedYamlEngineException e) {
            String position = e.getProblemMark()
                    .map(mark -> " in line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1))
                    .orElse("");
            return "it is not valid YAML" + position + ": " + e.getProblem();
        } catch (YamlEngineException e) {
            return "it is not valid YAML: " + e.getMessage();
        } catch (ProgramException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static String inJson(String text) {
        try (var in = JsonDialect.STRICT.tokens(JsonText.ofLimited(text))) {
            boolean isOneValue = in.nextToken() != null && in.skipChildren().nextToken() == null;
            return isOneValue ? "" : invalidJson(in.currentLocation());
        } catch (IOException e) {
            return e instanceof JacksonException known && known.getLocation() != null
                    ? invalidJson(known.getLocation())
                    : "it is not valid JSON";
        }
    }

    private static String invalidJson(JsonLocation at) {
        return "it is not valid JSON in line " + at.getLineNr() + ", column " + at.getColumnNr();
    }
}
