package io.balsa.raft.testkit.cli;

import picocli.CommandLine.IVersionProvider;

/** Reports the versions of this program and the JVM. A seed gives the same run only within one version. */
final class VersionInfo implements IVersionProvider {

    static final String COMMAND = "scripts/simulate";

    VersionInfo() {}

    /** The library's revision, which {@code scripts/simulate} passes, and the JVM's version. */
    static String line() {
        return "Balsa " + System.getProperty("balsa.revision", "of unknown revision") + ", Java " + Runtime.version();
    }

    @Override
    public String[] getVersion() {
        return new String[] {line()};
    }
}
