package dev.raftd.server.lifecycle.incarnation;

import dev.raftd.server.lifecycle.incarnation.Occupant.Standing;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The peer URL that a member announces: the stored one, unless its settings show that it has moved. Thread-safe.
public final class OwnAddress {
    private final @Nullable String givenUrl;
    private final @Nullable String listenUrl;
    private volatile String workingUrl = "";
    private volatile boolean trustsListener;
    private volatile Standing away = Standing.UNCHECKED;

    /// @param givenUrl  the member's peer URL according to its settings; null if they do not tell
    /// @param listenUrl null if it listens on all addresses, or on any port
    public OwnAddress(@Nullable String givenUrl, @Nullable String listenUrl) {
        this.givenUrl = givenUrl;
        this.listenUrl = listenUrl;
    }

    /// @param storedUrl empty while the member does not know it
    public String announced(String storedUrl) {
        if (storedUrl.isEmpty() || isAt(storedUrl)) {
            return storedUrl;
        }
        String url = Objects.requireNonNullElse(givenUrl == null || trustsListener ? listenUrl : givenUrl, storedUrl);
        // another scheme at the same address is a matter of TLS, and no move
        return url.replaceFirst("^\\w+", "").equals(storedUrl.replaceFirst("^\\w+", "")) ? storedUrl : url;
    }

    public Standing standing(String storedUrl) {
        return away != Standing.WITHDRAWN && announced(storedUrl).equals(storedUrl) ? Standing.AT_STORED_URL : away;
    }

    /// Whether the URL is known to lead to this member.
    public boolean isAt(String url) {
        return listensOn(url) || url.equals(workingUrl);
    }

    public boolean listensOn(String url) {
        return url.equals(listenUrl);
    }

    /// A connection to this stored URL has arrived here, so it is another name for this member, or that of a proxy.
    public void reachedAt(String storedUrl) {
        workingUrl = storedUrl;
    }

    /// The member's entry in its list is outdated, and only its listener has the new address.
    public void trustListener() {
        trustsListener = true;
    }

    public void checked(Standing result) {
        away = result;
    }
}
