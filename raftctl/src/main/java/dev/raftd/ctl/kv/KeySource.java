package dev.raftd.ctl.kv;

import dev.raftd.api.CountResponse;
import dev.raftd.api.GetResponse;
import dev.raftd.api.KeyValue;
import dev.raftd.api.RangeResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient.PageVisitor;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.PagedJson;
import dev.raftd.ctl.session.CommandException;
import java.util.List;
import java.util.function.Consumer;

/// The keys that a command prints. They can be read once.
public interface KeySource {
    /// The only key.
    GetResponse key() throws CommandException, RequestException;

    CountResponse count() throws RequestException;

    /// Visits at least one page, and up to `limit` keys.
    ///
    /// @return the last page
    RangeResponse pages(long limit, PageVisitor visitor) throws RequestException;

    default void forEach(long limit, Consumer<KeyValue> visitor) throws RequestException {
        pages(limit, page -> page.kvs().forEach(visitor));
    }

    /// Prints one [RangeResponse] with up to `limit` keys.
    default void printJson(long limit, LineOutput out) throws RequestException {
        try (PagedJson json = new PagedJson(out, "kvs")) {
            json.end(withoutKeys(pages(limit, page -> json.add(withoutKeys(page), page.kvs()))));
        }
    }

    private static RangeResponse withoutKeys(RangeResponse page) {
        return new RangeResponse(page.index(), page.revision(), List.of(), page.next());
    }
}
