package dev.raftd.server.start.process;

/// The version of this build, from the manifest of its jar.
public final class BuildVersion {
    public static final String NUMBER = number();

    private BuildVersion() {}

    /// The program's name and version, and the commit if the launcher knows it.
    public static String text() {
        String commit = System.getProperty("raftd.commit", "");
        return "raftd " + NUMBER + (commit.isEmpty() ? "" : " (commit " + commit + ")");
    }

    private static String number() {
        String version = BuildVersion.class.getPackage().getImplementationVersion();
        return version == null ? "unpackaged" : version;
    }
}
