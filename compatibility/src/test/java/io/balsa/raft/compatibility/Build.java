package io.balsa.raft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A version of Balsa, as a class path that also holds the driver programs. */
record Build(String name, String classPath) {

    static final Build CURRENT = new Build("current", System.getProperty("java.class.path"));

    /** The releases that have hosts, databases and remote clients, oldest first. The first release has none. */
    static List<Build> releases() throws IOException {
        String trees = Objects.requireNonNull(System.getProperty("baselines"), "no baselines: run .ci/compatibility");
        List<Build> releases = new ArrayList<>();
        for (String tree : trees.split(File.pathSeparator, -1)) {
            if (Files.isDirectory(Path.of(tree, "raft-remote"))) {
                String jars = Files.readString(Path.of(tree, "classpath")).strip();
                String drivers =
                        Path.of("target", "test-classes").toAbsolutePath().toString();
                releases.add(new Build(Path.of(tree).getFileName().toString(), drivers + File.pathSeparator + jars));
            }
        }
        assertThat(releases).as("releases in %s", trees).isNotEmpty();
        return releases;
    }

    @Override
    public String toString() {
        return name;
    }
}
