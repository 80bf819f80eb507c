package dev.raftd.ctl.chart;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.ctl.chart.KubernetesApi.Kind;
import org.jspecify.annotations.Nullable;

/// Helm's record of the revision that a hook belongs to. After Ctrl-C or a timeout, Helm marks it as failed, but leaves the hook running.
final class HelmRevision {
    private final KubernetesApi api;
    private final String record;

    /// @param record `secrets/NAME` or `configmaps/NAME`; only `NAME` if Helm's storage is unknown; empty if there is no record to read
    HelmRevision(KubernetesApi api, String record) {
        this.api = api;
        this.record = record;
    }

    /// Throws unless Helm still waits for the hook.
    void requirePending() throws HookException {
        if (record.isEmpty()) {
            return;
        }
        String name = record.substring(record.indexOf('/') + 1);
        boolean isStorageKnown = !name.equals(record);
        JsonNode stored = api.get(record.startsWith("configmaps/") ? Kind.CONFIG_MAPS : Kind.SECRETS, name);
        if (stored.isMissingNode() && !isStorageKnown) {
            stored = api.get(Kind.CONFIG_MAPS, name);
        }
        String status = stored.isMissingNode() ? null : stored.at("/metadata/labels/status").asText();
        if (!permits(status, isStorageKnown)) {
            throw new HookException("the job was cancelled, because Helm no longer waits for it: " + name
                    + (status == null ? " was deleted" : " has the status '" + status + "'"),
                    "to complete the change, repeat the command; if Helm gave up waiting, give it a longer timeout");
        }
    }

    /// @param status null without a record, which is normal if Helm keeps its releases in a database
    static boolean permits(@Nullable String status, boolean isStorageKnown) {
        return status == null ? !isStorageKnown : status.startsWith("pending-");
    }
}
