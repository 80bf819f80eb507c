package dev.raftd.ctl.job;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The connection between raftctl and the guard. One thread may receive, and any may send.
final class JobChannel {
    /// The variable with the text that the guard sends first. Other users can connect to the port, but cannot read the variable.
    static final String SECRET_VARIABLE = "_RAFTCTL_GUARD";

    /// The kinds of messages, with their words. Times are those of `System.nanoTime`, whose clock all processes of a machine share.
    enum Kind {
        /// To the guard: the time for SIGTERM, and the time for SIGKILL.
        DEADLINE,
        /// To the guard: the names and values of the job's variables, in turn.
        ENVIRONMENT,
        /// To the guard: the command.
        START,
        /// To the guard: send SIGTERM now.
        TERMINATE,
        /// To the guard: the terminal has sent the job SIGINT.
        INTERRUPTED,
        /// To raftctl: why the command did not start.
        NOT_STARTED,
        /// To raftctl: the processes that remain after the command has exited.
        REMAINING,
        /// To raftctl: the command's status, and whether the deadline has passed.
        ENDED
    }

    record Frame(Kind kind, List<String> words) {
        long number(int index) {
            return Long.parseLong(words.get(index));
        }
    }

    private final DataInputStream in;
    private final DataOutputStream out;

    JobChannel(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    }

    synchronized void send(Kind kind, List<?> words) {
        try {
            out.writeUTF(kind.name());
            out.writeInt(words.size());
            for (Object word : words) {
                byte[] bytes = word.toString().getBytes(StandardCharsets.UTF_8);
                out.writeInt(bytes.length);
                out.write(bytes);
            }
            out.flush();
        } catch (IOException e) {
            // the other process has died, which the receiving thread notices
        }
    }

    /// Returns null once the other process has died.
    @Nullable
    Frame receive() {
        try {
            Kind kind = Kind.valueOf(in.readUTF());
            List<String> words = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                byte[] bytes = new byte[in.readInt()];
                in.readFully(bytes);
                words.add(new String(bytes, StandardCharsets.UTF_8));
            }
            return new Frame(kind, words);
        } catch (IOException e) {
            return null;
        }
    }
}
