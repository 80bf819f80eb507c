package dev.raftd.ctl.client.service;

import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors;
import dev.raftd.api.ChangesResponse;
import dev.raftd.api.PastChange.ChangeFilter;
import dev.raftd.api.Paths;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.RequestTarget;
import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Selects the changes to a key or a prefix, and builds the requests for them.
///
/// @param withPrevious whether to include the key's previous version in each change
/// @param serializable whether to read the connected member's own state, which may be stale
public record ChangeSelection(Bytes key, boolean isPrefix, ChangeFilter filter, boolean withPrevious, boolean serializable) {
    /// A page from the store.
    ///
    /// @param since the revision after which the list starts; 0 for the oldest change
    /// @param token the previous page's `next` field, null for the first page
    public ApiRequest<ChangesResponse> page(long since, long until, @Nullable String token) {
        RequestTarget target = target(Paths.CHANGES, since, until).flag("serializable", serializable);
        return ApiRequest.read((token == null ? target : target.parameter("page", token)).toString(), ChangesResponse.class);
    }

    /// A page without changes, which tells the store's revisions.
    public ApiRequest<ChangesResponse> head() {
        return page(0, 1, null);
    }

    /// @param except the members not to ask
    public ApiRequest<ChangeAuthors> authors(Collection<Long> revisions, Collection<Long> except) {
        RequestTarget target = keys(Paths.AUTHORS).parameter("revisions", list(revisions));
        return ApiRequest.read((except.isEmpty() ? target : target.parameter("except", list(except))).toString(), ChangeAuthors.class);
    }

    RequestTarget target(String path, long since, long until) {
        return keys(path).parameter("since", since).parameter("until", until).parameter("only", filter.name().toLowerCase(Locale.ROOT))
                .flag("previous", withPrevious);
    }

    private RequestTarget keys(String path) {
        return new RequestTarget(path).parameter(isPrefix ? "prefix" : "key", key);
    }

    private static String list(Collection<Long> numbers) {
        return numbers.stream().map(Long::toUnsignedString).collect(Collectors.joining(","));
    }
}
