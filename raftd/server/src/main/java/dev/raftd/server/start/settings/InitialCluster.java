package dev.raftd.server.start.settings;

import dev.raftd.server.base.exit.UsageException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The members in `--initial-cluster`, by name and in the given order. `raftd etcd` and `raftd restore` derive the same ids from it.
///
/// @param isListed false if the flag was not given, so that this member is the only one
public record InitialCluster(Map<String, Address> urls, String token, boolean isListed) {
    public static final String ADVERTISE = "--initial-advertise-peer-urls";
    private static final String DEFAULT_URL = "http://localhost:2380";

    /// @param members    `NAME=URL` for each member
    /// @param name       this member's name
    /// @param advertised this member's peer URL, if it was given
    public static InitialCluster parse(List<String> members, String name, @Nullable Address advertised, String token)
            throws UsageException {
        Map<String, Address> urls = new LinkedHashMap<>();
        // etcd takes its default value for a missing flag if the member has another name
        boolean isDefault = members.equals(List.of("default=" + DEFAULT_URL)) && !name.equals("default");
        for (String member : isDefault ? List.<String>of() : members) {
            if (!member.isBlank()) {
                add(member.strip(), urls);
            }
        }
        if (urls.isEmpty()) {
            return new InitialCluster(Map.of(name, advertised == null ? Address.parse(ADVERTISE, DEFAULT_URL) : advertised), token, false);
        }
        return new InitialCluster(urls, token, true);
    }

    private static void add(String member, Map<String, Address> urls) throws UsageException {
        int equals = member.indexOf('=');
        if (equals <= 0) {
            throw new UsageException("--initial-cluster: '" + member + "' is not of the form NAME=URL");
        }
        String name = member.substring(0, equals);
        Address url = Address.parse("--initial-cluster", member.substring(equals + 1).strip());
        if (urls.containsKey(name)) {
            throw new UsageException("--initial-cluster: the name '" + name
                    + "' occurs twice; each member needs a unique name and can have only one peer URL");
        }
        if (urls.containsValue(url)) {
            throw new UsageException("--initial-cluster: " + url.url() + " occurs twice; each member needs its own URL");
        }
        urls.put(name, url);
    }

    /// The value of `--initial-advertise-peer-urls`, null if it is empty.
    public static @Nullable Address advertised(List<String> urls) throws UsageException {
        Address first = urls.isEmpty() ? null : Address.parse(ADVERTISE, urls.getFirst().strip());
        for (String url : urls) {
            if (first != null && !first.isSameAs(Address.parse(ADVERTISE, url.strip()))) {
                throw new UsageException(ADVERTISE + ": " + String.join(",", urls) + " lists " + urls.size()
                        + " URLs, but a member can have only one peer URL");
            }
        }
        return first;
    }

    public Address listedUrl(String name) throws UsageException {
        Address ownUrl = urls.get(name);
        if (ownUrl == null) {
            throw new UsageException(
                    "--initial-cluster: this member's name '" + name + "' is missing; list all members, or correct --name");
        }
        return ownUrl;
    }

    /// Returns this member's URL, after checking that it is listed with the URL that it advertises.
    public Address requireOwnUrl(String name, @Nullable Address advertised) throws UsageException {
        Address ownUrl = listedUrl(name);
        if (advertised != null && !ownUrl.isSameAs(advertised)) {
            throw new UsageException(
                    ADVERTISE + ": " + advertised.url() + " differs from " + ownUrl.url() + ", the URL of '" + name
                            + "' in --initial-cluster");
        }
        return ownUrl;
    }

    /// The member's id, 0 if it is not listed.
    public long id(String name) {
        Address url = urls.get(name);
        return url == null ? 0 : DerivedIds.member(name, url, token);
    }

    List<Address> others(String name) {
        return urls.entrySet().stream().filter(e -> !e.getKey().equals(name)).map(Map.Entry::getValue).toList();
    }
}
