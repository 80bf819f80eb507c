package dev.raftd.ctl.lock;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ApiJson;
import dev.raftd.api.Bytes;
import dev.raftd.ctl.output.Printable;
import dev.raftd.system.OperatingSystem;
import dev.raftd.text.DurationText;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The value of a key of `raftctl lock`. It has no arguments of the command, because they can contain secrets.
///
/// @param pid         that of raftctl
/// @param program     null without a command
/// @param sinceMillis when the client got the lock or began to wait, by its own clock
@JsonInclude(JsonInclude.Include.NON_NULL)
record LockOwner(String host, String user, long pid, @Nullable String program, long sinceMillis) {
    private static final ObjectMapper JSON = ApiJson.lenient();

    static LockOwner now(List<String> command) {
        return new LockOwner(hostName(), System.getProperty("user.name"), ProcessHandle.current().pid(),
                command.isEmpty() ? null : new File(command.getFirst()).getName(), System.currentTimeMillis());
    }

    /// Java's own method also waits for a name server.
    private static String hostName() {
        String name = OperatingSystem.CURRENT.kernelFile("/proc/sys/kernel/hostname").strip();
        try {
            return name.isEmpty() ? InetAddress.getLocalHost().getHostName() : name;
        } catch (UnknownHostException e) {
            return "?";
        }
    }

    /// Null for the value of another program.
    static @Nullable LockOwner of(Bytes value) {
        try {
            LockOwner owner = JSON.readValue(value.array(), LockOwner.class);
            return owner == null || owner.host == null || owner.user == null || owner.sinceMillis <= 0 ? null : owner;
        } catch (IOException e) {
            return null;
        }
    }

    Bytes value() {
        try {
            return Bytes.of(JSON.writeValueAsBytes(this));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /// For example, `deploy@web-1 (backup.sh, pid 812) for 3.5 min`.
    String describe() {
        return Printable
                .line(user + "@" + host + " (" + (program == null ? "" : program + ", ") + "pid " + pid + ") for " + age(sinceMillis));
    }

    static String age(long sinceMillis) {
        return DurationText.of(Math.max(0, System.currentTimeMillis() - sinceMillis));
    }
}
