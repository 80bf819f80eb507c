package dev.raftd.server.protocol.source;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.network.tls.TlsSettings;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a member reaches the source of its cluster.
///
/// @param urls  the value of `--follow`; empty without it
/// @param login null for none
/// @param waivesProtection whether the operator has accepted ports that demand less than the source does
public record SourceAccess(List<String> urls, TlsSettings tls, @Nullable SourceLogin login, boolean waivesProtection) {
    public record SourceLogin(String user, Path passwordFile) {
        /// @throws IOException with a message that names the flag and the next step
        public String password() throws IOException {
            String file = "--follow-password-file: " + passwordFile;
            List<String> lines;
            try {
                lines = TextInput.decode(RealDisk.readSmallFile(passwordFile), "the file").lines().filter(line -> !line.isEmpty()).toList();
            } catch (IOException e) {
                String reason = RealDisk.exists(passwordFile) ? "cannot be read: " + e.getMessage() : "does not exist";
                throw new IOException(file + " " + reason + "; name a text file that this process may read", e);
            }
            if (lines.size() != 1) {
                throw new IOException(file + " has " + lines.size() + " lines; write only the password into it");
            }
            return lines.getFirst();
        }
    }

    public SourceAccess {
        urls = List.copyOf(urls);
    }
}
