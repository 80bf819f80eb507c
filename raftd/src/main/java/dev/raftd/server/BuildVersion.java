package dev.raftd.server;

/// The version of this build, from the manifest of its jar.
public final class BuildVersion {
    public static final String NUMBER = number();

    private BuildVersion() {}

    private static String number() {
        String version = BuildVersion.class.getPackage().getImplementationVersion();
        return version == null ? "unpackaged" : version;
    }
}
