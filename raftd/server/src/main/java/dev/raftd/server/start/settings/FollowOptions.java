package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.OptionValues.check;
import static dev.raftd.server.start.settings.SettingTable.FOLLOW;
import static dev.raftd.server.start.settings.SettingTable.FOLLOW_CERT_FILE;
import static dev.raftd.server.start.settings.SettingTable.FOLLOW_KEY_FILE;
import static dev.raftd.server.start.settings.SettingTable.FOLLOW_PASSWORD_FILE;
import static dev.raftd.server.start.settings.SettingTable.FOLLOW_TRUSTED_CA_FILE;
import static dev.raftd.server.start.settings.SettingTable.FOLLOW_USER;
import static dev.raftd.server.start.settings.SettingTable.FORCE_NEW_CLUSTER;
import static dev.raftd.server.start.settings.SettingTable.I_ACCEPT_PLAINTEXT;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.network.tls.TlsProtocols;
import dev.raftd.server.network.tls.TlsSettings;
import dev.raftd.server.protocol.source.SourceAccess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Reads the settings of a copy, but not the files that they name.
final class FollowOptions {
    private FollowOptions() {}

    static SourceAccess read(Sources sources) throws UsageException {
        List<String> urls = new ArrayList<>();
        for (String text : sources.list(FOLLOW)) {
            // before the URL is parsed, because that error would repeat the password
            check(!text.contains("@"), "--follow: a URL must not contain a login; use --follow-user and --follow-password-file");
            Address address = Address.parse("--follow", text);
            check(!address.isUnix(), "--follow: '" + text + "' is a Unix socket; use a URL with http:// or https://");
            urls.add(address.url());
        }
        if (!urls.isEmpty()) {
            check(!sources.get(FORCE_NEW_CLUSTER), "--follow and --force-new-cluster are mutually exclusive, because the new cluster "
                    + "accepts writes; remove --follow if the source is lost, and otherwise start a new copy in empty data directories");
        }
        String user = sources.find(FOLLOW_USER);
        Path passwordFile = sources.find(FOLLOW_PASSWORD_FILE);
        check((user == null) == (passwordFile == null), "--follow-user and --follow-password-file belong together; set both or neither");
        TlsSettings tls = new TlsSettings(TlsSettings.TlsPort.SOURCE,
                TlsOptions.pair("--follow-", sources.find(FOLLOW_CERT_FILE), sources.find(FOLLOW_KEY_FILE)), null,
                new TlsSettings.Verification(sources.find(FOLLOW_TRUSTED_CA_FILE), false, null, List.of(), List.of(), false),
                TlsProtocols.DEFAULT, 0);
        // the default of 'raftd etcd' is no decision of the operator
        boolean waivesProtection = Boolean.TRUE.equals(sources.parse(I_ACCEPT_PLAINTEXT, sources.given(I_ACCEPT_PLAINTEXT)));
        return new SourceAccess(urls.stream().distinct().toList(), tls,
                user == null || passwordFile == null ? null : new SourceAccess.SourceLogin(user, passwordFile), waivesProtection);
    }
}
