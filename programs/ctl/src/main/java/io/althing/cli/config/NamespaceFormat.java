package io.althing.cli.config;

import static io.althing.cli.config.ReleaseCommands.word;

import com.google.gson.JsonObject;
import io.althing.cli.terminal.Json;
import io.althing.client.config.ConfigAdmin.Canary;
import io.althing.client.config.ConfigAdmin.ClientState;
import io.althing.client.config.ConfigAdmin.Description;
import io.althing.client.config.ConfigAdmin.Release;
import io.althing.client.config.ConfigDrafts.Draft;
import io.althing.client.config.ConfigDrafts.Review;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigSettings;

/// Formats a namespace and its parts as JSON.
final class NamespaceFormat {
    private NamespaceFormat() {}

    static JsonObject json(ConfigName name, Description description) {
        JsonObject out = Json.object(
                "namespace", name.path(),
                "settings", json(description.settings()),
                "settingsRevision", description.settingsRevision(),
                "canaries",
                        description.canaries().stream()
                                .map(NamespaceFormat::json)
                                .toList(),
                "clients",
                        description.clients().stream()
                                .map(NamespaceFormat::json)
                                .toList());
        description.releases().forEach(each -> out.add("release", json(each)));
        if (description.draft() != null) {
            out.add("draft", json(description.draft()));
        }
        return out;
    }

    static JsonObject json(Release release) {
        return Json.object(
                "release", release.revision(),
                "kind", word(release.kind()),
                "time", release.time(),
                "user", release.user(),
                "reason", release.reason(),
                "source", release.source(),
                "authors", release.authors(),
                "format", word(release.file().format().name()),
                "labels", release.file().labels(),
                "text", release.file().text());
    }

    private static JsonObject json(Canary canary) {
        return Json.object(
                "name", canary.name(),
                "release", json(canary.release()),
                "ips", canary.rule().ips(),
                "labels", canary.rule().labels(),
                "zones", canary.rule().zones(),
                "percent", canary.rule().percent(),
                "haltAfterFailures", canary.haltAfterFailures(),
                "promoteAt", canary.promoteAt(),
                "haltReason", canary.haltReason());
    }

    private static JsonObject json(ClientState client) {
        return Json.object(
                "client", client.client(),
                "ip", client.ip(),
                "zone", client.zone(),
                "labels", client.labels(),
                "release", client.release(),
                "status", word(client.status()),
                "message", client.message(),
                "time", client.time());
    }

    private static JsonObject json(Draft draft) {
        return Json.object(
                "draft", draft.revision(),
                "base", draft.base(),
                "time", draft.time(),
                "user", draft.user(),
                "reason", draft.reason(),
                "authors", draft.authors(),
                "reviews", draft.reviews().stream().map(NamespaceFormat::json).toList(),
                "releaseAt", draft.releaseAt(),
                "problem", draft.problem(),
                "format", word(draft.file().format().name()),
                "labels", draft.file().labels(),
                "text", draft.file().text());
    }

    private static JsonObject json(Review review) {
        return Json.object(
                "approved", review.isApproval(),
                "time", review.time(),
                "user", review.user(),
                "comment", review.comment());
    }

    private static JsonObject json(ConfigSettings settings) {
        return Json.object(
                "description", settings.description(),
                "public", settings.isPublic(),
                "parent", settings.parent() == null ? "" : settings.parent().path(),
                "approvals", settings.approvals(),
                "releasesKept", settings.releasesKept(),
                "schema", settings.schema());
    }
}
