package dev.raftd.ctl.devcluster;

import dev.raftd.ctl.session.CommandException;
import dev.raftd.system.PrivateFiles;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Ports of a development cluster. The members' logs contain each other's addresses, so a restarted cluster uses the same ports.
///
/// @param members ordered by id, starting at 1
record DevPorts(List<MemberPorts> members) {
    private static final String FILE = "dev-ports";

    record MemberPorts(int clientPort, int peerPort) {
        String clientUrl(boolean tls) {
            return url(tls, clientPort);
        }

        String peerUrl(boolean tls) {
            return url(tls, peerPort);
        }

        private static String url(boolean tls, int port) {
            return (tls ? "https" : "http") + "://127.0.0.1:" + port;
        }
    }

    /// Chooses ports that are free at the moment.
    static DevPorts findFree(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 2 * count; i++) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            List<MemberPorts> ports = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                ports.add(new MemberPorts(sockets.get(2 * i).getLocalPort(), sockets.get(2 * i + 1).getLocalPort()));
            }
            return new DevPorts(ports);
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    static boolean areSavedIn(Path dir) {
        return Files.exists(dir.resolve(FILE));
    }

    void save(Path dir) throws IOException {
        List<String> lines = new ArrayList<>();
        for (MemberPorts member : members) {
            lines.add(member.clientPort + " " + member.peerPort);
        }
        PrivateFiles.write(dir.resolve(FILE), lines);
    }

    static DevPorts load(Path dir) throws IOException, CommandException {
        Path file = dir.resolve(FILE);
        List<MemberPorts> members = new ArrayList<>();
        for (String line : TextInput.decode(Files.readAllBytes(file), file.toString()).lines().toList()) {
            if (!line.matches("\\d{1,5} \\d{1,5}")) {
                throw CommandException.usage("unreadable", file + ": line '" + line + "' is not a pair of port numbers",
                        "use another --data-dir");
            }
            String[] ports = line.split(" ");
            members.add(new MemberPorts(Integer.parseInt(ports[0]), Integer.parseInt(ports[1])));
        }
        return new DevPorts(members);
    }

    /// The value of `raftd start --peers`, the same for all members.
    String peers(boolean tls) {
        StringBuilder peers = new StringBuilder();
        for (int i = 0; i < members.size(); i++) {
            peers.append(i == 0 ? "" : ",").append(i + 1).append('=').append(members.get(i).peerUrl(tls));
        }
        return peers.toString();
    }
}
