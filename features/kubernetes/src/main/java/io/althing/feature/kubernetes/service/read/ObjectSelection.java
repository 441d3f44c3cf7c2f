package io.althing.feature.kubernetes.service.read;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.api.EncodedObject;
import io.althing.feature.kubernetes.api.ListOptions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.state.ObjectScope;
import io.althing.feature.kubernetes.state.StoredKey;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The parsed filter of a list or a watch: a namespace, a label selector and a field selector.
final class ObjectSelection {
    private static final int TEXT_MAX = 16 << 10;
    private static final String NAME = "metadata.name";
    private static final String NAMESPACE = "metadata.namespace";

    /// The text between two commas. A backslash escapes the next character.
    private static final Pattern PART = Pattern.compile("(?:[^,\\\\]++|\\\\.?)++", Pattern.DOTALL);

    private static final Pattern TERM = Pattern.compile("([^=!]*+)(!=|==|=)(.*+)", Pattern.DOTALL);
    private static final Pattern ESCAPE = Pattern.compile("\\\\([\\\\,=])");
    private static final Pattern UNESCAPED = Pattern.compile("[\\\\=]");

    /// One condition of a field selector.
    ///
    /// @param field `metadata.name` or `metadata.namespace` for a condition on the key; otherwise a
    ///     JSON pointer into the object
    private record Term(String field, boolean isEqual, String value) {
        boolean holdsFor(String actual) {
            return actual.equals(value) == isEqual;
        }
    }

    final Resource resource;
    final ObjectScope scope;
    private final LabelSelector labels;
    private final List<Term> ofKey = new ArrayList<>();
    private final List<Term> ofContent = new ArrayList<>();

    /// Parses the selectors.
    ///
    /// @throws ApiStatusException 400 if a selector is invalid or names an unsupported field
    ObjectSelection(Resource resource, String namespace, ListOptions options) {
        this.resource = resource;
        this.labels = LabelSelector.parse(options.labelSelector());
        if (options.fieldSelector().length() > TEXT_MAX) {
            throw ApiStatusException.badRequest("the field selector is longer than " + TEXT_MAX + " characters");
        }
        PART.matcher(options.fieldSelector()).results().forEach(part -> addTerm(part.group()));
        ApiResource stored = resource.storedType();
        String within = !stored.isNamespaced() ? "" : namespace.isEmpty() ? required(NAMESPACE) : namespace;
        this.scope = new ObjectScope(stored.group(), stored.plural(), within, required(NAME));
    }

    private void addTerm(String text) {
        Matcher parts = TERM.matcher(text);
        if (!parts.matches()) {
            throw ApiStatusException.badRequest("invalid selector: can't understand '" + text + "'");
        }
        if (UNESCAPED.matcher(ESCAPE.matcher(parts.group(3)).replaceAll("")).find()) {
            throw ApiStatusException.badRequest(
                    "invalid field selector: in the value of '" + text + "', put a backslash before each \\ and =");
        }
        String field = parts.group(1);
        if (field.isEmpty() && parts.group(3).isEmpty()) {
            return;
        }
        String pointer = resource.selectableFields().get(field);
        boolean isEqual = !parts.group(2).equals("!=");
        String value = ESCAPE.matcher(parts.group(3)).replaceAll("$1");
        if (field.equals(NAME) || field.equals(NAMESPACE)) {
            ofKey.add(new Term(field, isEqual, value));
        } else if (pointer != null) {
            ofContent.add(new Term(pointer, isEqual, value));
        } else {
            throw ApiStatusException.badRequest("field label not supported: " + field);
        }
    }

    private @Nullable String required(String field) {
        return ofKey.stream()
                .filter(term -> term.isEqual && term.field.equals(field))
                .map(Term::value)
                .findFirst()
                .orElse(null);
    }

    boolean selectsAll() {
        return ofKey.isEmpty() && !readsContent();
    }

    /// Returns whether the selection depends on the content of objects. If so, an update can move
    /// an object into the selection or out of it.
    boolean readsContent() {
        return !ofContent.isEmpty() || !labels.requirements().isEmpty();
    }

    boolean selects(StoredKey key) {
        return ofKey.stream().allMatch(term -> term.holdsFor(term.field.equals(NAME) ? key.name() : key.namespace()));
    }

    boolean selects(EncodedObject object) {
        return !readsContent()
                || labels.selects(object.tree())
                        && ofContent.stream()
                                .allMatch(term -> holds(term, object.tree().at(term.field)));
    }

    /// Evaluates a condition. Built-in kinds omit `false` and 0, so an absent field matches these
    /// values.
    private boolean holds(Term term, JsonNode value) {
        boolean isOmitted =
                value.isMissingNode() && !resource.isCustom() && (term.value.equals("false") || term.value.equals("0"));
        return term.holdsFor(isOmitted ? term.value : value.asText(""));
    }
}
