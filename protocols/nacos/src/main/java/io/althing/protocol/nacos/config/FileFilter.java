package io.althing.protocol.nacos.config;

import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.scope.WorkScope;
import io.althing.store.data.Limit;
import java.util.Set;
import java.util.stream.Stream;

/// The conditions of a search for the files of a tenant. A blank condition matches all files.
///
/// @param isBlurred whether `*` in `tenant`, `group`, `dataId` and `content` matches any text
/// @param content the whole text of the file, so `*word*` finds a word in it
/// @param types the accepted file types, such as `yaml`
/// @param ids the accepted numeric ids, as [ConfigCatalog#id] returns them
public record FileFilter(
        String tenant,
        boolean isBlurred,
        String group,
        String dataId,
        String app,
        String content,
        Set<String> types,
        Set<String> ids) {
    /// Limits the length of a pattern, which bounds the time that matching a text takes.
    @Limit(of = "pattern of a search", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int PATTERN_LENGTH_MAX = 256;

    public FileFilter {
        if (Stream.of(tenant, group, dataId, content).anyMatch(each -> each.length() > PATTERN_LENGTH_MAX)) {
            throw new IllegalArgumentException("a search has at most " + PATTERN_LENGTH_MAX + " characters");
        }
        var _ = NacosConfigs.environment(tenant);
    }

    boolean matches(NamespaceId id) {
        boolean isInTenant = isBlurred && tenant.contains("*")
                ? matches(tenant, NacosConfigs.tenant(id))
                : id.environment().equals(NacosConfigs.environment(tenant));
        return isInTenant
                && meets(group, id.application())
                && meets(dataId, id.name())
                && (ids.isEmpty() || ids.contains(ConfigCatalog.id(id)));
    }

    boolean needsFile() {
        return !app.isEmpty() || !content.isBlank() || !types.isEmpty();
    }

    boolean matches(NamespaceFile file) {
        return (app.isEmpty() || app.equals(file.labels().get(Publication.APP)))
                && (types.isEmpty() || types.contains(NacosConfigFile.type(file)))
                && meets(content, file.text());
    }

    private boolean meets(String pattern, String text) {
        return pattern.isBlank() || (isBlurred ? matches(pattern, text) : pattern.equals(text));
    }

    private static boolean matches(String pattern, String text) {
        WorkScope.steps(text.length());
        String[] parts = pattern.split("\\*", -1);
        if (parts.length == 1 || !text.startsWith(parts[0])) {
            return pattern.equals(text);
        }
        int position = parts[0].length();
        for (int i = 1; i < parts.length - 1; i++) {
            int found = text.indexOf(parts[i], position);
            if (found < 0) {
                return false;
            }
            position = found + parts[i].length();
        }
        String end = parts[parts.length - 1];
        return text.length() - end.length() >= position && text.endsWith(end);
    }
}
