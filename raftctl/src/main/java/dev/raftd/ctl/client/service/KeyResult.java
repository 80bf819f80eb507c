package dev.raftd.ctl.client.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.ctl.client.service.KvOperation.DeleteKeys;
import dev.raftd.ctl.client.service.KvOperation.GetKeys;
import dev.raftd.ctl.client.service.KvOperation.KeyDetail;
import dev.raftd.ctl.client.service.KvOperation.PutKey;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The result of a [KvOperation], with the field names of raftd's own API. Fields that do not apply are null.
///
/// @param kvs      the keys that a get found
/// @param count    the number of keys, if a get asked only for that
/// @param deleted  the number of keys that a delete removed
/// @param previous the keys before a put or delete, if it asked for them
@JsonInclude(JsonInclude.Include.NON_NULL)
public record KeyResult(@Nullable List<KeyValue> kvs, @Nullable Long count, @Nullable Long deleted, @Nullable List<KeyValue> previous) {
    /// @param response the response of [EtcdGateway] to the operation
    public static KeyResult of(KvOperation operation, JsonNode response) {
        return switch (operation) {
            case GetKeys get -> get.detail() == KeyDetail.COUNT
                    ? new KeyResult(null, response.path("count").asLong(), null, null)
                    : new KeyResult(keys(response.path("kvs")), null, null, null);
            case DeleteKeys delete ->
                new KeyResult(null, null, response.path("deleted").asLong(), delete.previous() ? keys(response.path("prev_kvs")) : null);
            case PutKey put -> {
                List<KeyValue> replaced = response.has("prev_kv") ? List.of(key(response.path("prev_kv"))) : List.of();
                yield new KeyResult(null, null, null, put.previous() ? replaced : null);
            }
        };
    }

    /// @param operations the operations that ran
    /// @param response   the response of [EtcdGateway] to their transaction
    public static List<KeyResult> ofAll(List<KvOperation> operations, JsonNode response) {
        // each element has one field, which is named after the kind of operation
        return IntStream.range(0, operations.size())
                .mapToObj(i -> of(operations.get(i), response.path("responses").path(i).valueStream().findFirst().orElseThrow())).toList();
    }

    private static List<KeyValue> keys(JsonNode array) {
        return array.valueStream().map(KeyResult::key).toList();
    }

    private static KeyValue key(JsonNode kv) {
        return new KeyValue(Bytes.base64(kv.path("key").asText()), Bytes.base64(kv.path("value").asText()),
                kv.path("create_revision").asLong(), kv.path("mod_revision").asLong(), kv.path("version").asLong(),
                kv.path("lease").asLong());
    }
}
