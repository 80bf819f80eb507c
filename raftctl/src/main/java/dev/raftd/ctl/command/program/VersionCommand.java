package dev.raftd.ctl.command.program;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.Invocation;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(name = "version", description = "Prints the version of raftctl and the commit of its sources.")
public final class VersionCommand implements Callable<Integer> {
    private final Invocation invocation;

    /// @param commit empty if the launcher does not know it
    record ProgramVersion(String raftctl, @JsonInclude(JsonInclude.Include.NON_EMPTY) String commit) {
        static ProgramVersion current() {
            try (InputStream resource = ProgramVersion.class.getResourceAsStream("/dev/raftd/ctl/version")) {
                if (resource == null) {
                    throw new IllegalStateException("the version resource is missing");
                }
                return new ProgramVersion(new String(resource.readAllBytes(), StandardCharsets.UTF_8).strip(),
                        System.getProperty("raftd.commit", ""));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void print(LineOutput out) {
            out.line("raftctl " + raftctl + (commit.isEmpty() ? "" : " (commit " + commit + ")"));
        }
    }

    public VersionCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() {
        return invocation.show(ProgramVersion.current(), ProgramVersion::print);
    }
}
