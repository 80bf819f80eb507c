package dev.raftd.system;

import java.io.IOException;

/// What the programs ask the operating system beyond Java's own classes. Not meant for other programs.
public sealed interface OperatingSystem permits Linux, OtherUnix {
    /// With another name than `Linux` in this system property, Linux runs the code for other systems.
    String PROPERTY = "raftd.system";
    String NAME = System.getProperty(PROPERTY, System.getProperty("os.name"));
    OperatingSystem CURRENT = NAME.equals("Linux") ? new Linux() : new OtherUnix();

    /// A file of `/proc` or `/sys`, with a character for each byte. Empty if the system does not have it.
    String kernelFile(String path);

    /// Whether an open file of this process is a terminal. Unlike `System.console()`, this does not depend on the other streams.
    boolean isTerminal(int descriptor);

    /// Whether this process is known to be in the group that gets the Ctrl-C of a terminal.
    boolean isInForeground();

    /// The value of a `unix:` attribute of an open file of this process, such as `ino`.
    Object attribute(int descriptor, String name) throws IOException;

    /// Whether a signal has stopped the process. False if it has exited.
    boolean isStopped(long pid);

    /// The number of this process's open files; 0 unless the system can tell it without opening another one.
    long openFiles();

    /// The number of `EDQUOT`. The other errors of storage have the same numbers everywhere.
    int quotaErrno();

    boolean hasEpoll();

    /// Whether a process can ask to become the parent of its descendants' orphans.
    boolean hasSubreapers();

    /// Changes the name by which `ps` and `killall` know this process, where that is possible.
    void nameProcess(String name);

    /// Whether a program can listen on all of 127.0.0.0/8, and not only on 127.0.0.1.
    boolean hasLoopbackNetwork();
}
