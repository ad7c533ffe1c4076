package io.balsa.raft.testkit.cli;

import java.util.Optional;
import picocli.CommandLine.IVersionProvider;

/** Reports the versions of this program and the JVM. A seed gives the same run only within one version. */
final class VersionInfo implements IVersionProvider {

    static final String COMMAND = "java -jar raft-testkit/target/raft-testkit.jar";

    VersionInfo() {}

    /** The library's version and revision, if the jar records them, and the JVM's version. */
    static String line() {
        return "Balsa "
                + Optional.ofNullable(TestkitMain.class.getPackage().getImplementationVersion())
                        .orElse("of unknown version")
                + ", Java " + Runtime.version();
    }

    @Override
    public String[] getVersion() {
        return new String[] {line()};
    }
}
