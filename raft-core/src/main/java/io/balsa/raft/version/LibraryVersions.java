package io.balsa.raft.version;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The check that all Balsa libraries of an application have one version. The libraries share internal packages, so a mix
 * would otherwise fail at some later call, or apply commands differently from other nodes. Thread-safe.
 *
 * <p>A library's version is the Maven metadata in the jar from which its classes load. A shadowed copy therefore does not
 * count. Neither does a library without metadata, as in a class directory or in a merged jar that dropped the metadata.
 *
 * <p>Several {@linkplain Release releases} have the same version. Such a mix has always started, and may work, so it is only logged.
 *
 * <p>Other versions of raft-remote call this class, so it must keep its name and package.
 */
public final class LibraryVersions {

    /** Each library with one of its classes. The classes are named as resources, so that the check loads none of them. */
    static final List<Library> LIBRARIES = List.of(
            new Library("raft-core", "io/balsa/raft/RaftNode.class"),
            new Library("raft-storage-file", "io/balsa/raft/storage/file/FileStorage.class"),
            new Library("raft-transport-http", "io/balsa/raft/transport/http/HttpTransport.class"),
            new Library("raft-testkit", "io/balsa/raft/testkit/Simulation.class"),
            new Library("raft-remote", "io/balsa/raft/remote/RaftClient.class"),
            new Library("raft-cli", "io/balsa/raft/cli/MainCommand.class"),
            new Library("raft-jackson", "io/balsa/raft/jackson/JacksonCodec.class"),
            new Library("raft-micrometer", "io/balsa/raft/micrometer/RaftMeterBinder.class"),
            new Library("raft-coordination", "io/balsa/raft/coordination/Coordinator.class"),
            new Library("raft-sqlite", "io/balsa/raft/sqlite/SqliteStateMachine.class"),
            new Library("raft-rocksdb", "io/balsa/raft/rocksdb/RocksStateMachine.class"),
            new Library("raft-spring-boot-starter", "io/balsa/raft/spring/RaftNodeAutoConfiguration.class"));

    /** Only this class's loader is remembered, because a reference to another loader would keep that loader alive. */
    private static volatile boolean ownLoaderPassed;

    record Library(String artifact, String classFile) {}

    private LibraryVersions() {}

    /**
     * Checks the libraries that the loader of {@code caller} sees.
     *
     * @throws IllegalStateException if they have more than one version
     */
    public static void requireSame(Class<?> caller) {
        ClassLoader loader = caller.getClassLoader();
        if (loader == null) {
            return; // the boot class path
        }
        if (!loader.equals(LibraryVersions.class.getClassLoader())) {
            requireSameIn(loader);
        } else if (!ownLoaderPassed) {
            requireSameIn(loader);
            ownLoaderPassed = true;
        }
    }

    static void requireSameIn(ClassLoader loader) {
        Set<String> versions = new HashSet<>();
        Set<Integer> releases = new HashSet<>();
        List<String> found = new ArrayList<>();
        for (Library library : LIBRARIES) {
            URL classFile = loader.getResource(library.classFile());
            String version =
                    property(library, classFile, "maven/io.balsa/" + library.artifact() + "/pom.properties", "version");
            if (version != null) {
                int release = releaseOf(library, classFile);
                versions.add(version);
                releases.add(release);
                String location = String.valueOf(classFile).replace("!/" + library.classFile(), "");
                found.add(library.artifact() + " " + version + " (" + location + ") of release "
                        + (release == 0 ? "6 or earlier" : release));
            }
        }
        if (versions.size() > 1) {
            throw new IllegalStateException(
                    "The Balsa libraries have different versions: " + String.join(", ", found)
                            + ". They share internal packages, so give them all one version: import io.balsa:raft-bom in your build.");
        }
        if (releases.size() > 1) {
            LoggerFactory.getLogger(LibraryVersions.class)
                    .error(
                            "The Balsa libraries have different versions: {}. They share internal packages, so any call may fail."
                                    + " Install all of them from one release, and rebuild the application.",
                            String.join(", ", found));
        }
    }

    static int releaseOfCore() {
        Library core = LIBRARIES.get(0);
        return releaseOf(core, LibraryVersions.class.getResource("/" + core.classFile()));
    }

    /** Returns 0 if the library names no release. */
    private static int releaseOf(Library library, @Nullable URL classFile) {
        String release = property(library, classFile, "balsa/" + library.artifact() + "/release.properties", "release");
        try {
            return release == null ? 0 : Integer.parseInt(release);
        } catch (NumberFormatException e) {
            return 0; // an IDE has copied the file without filling it in
        }
    }

    /** Reads a file below {@code META-INF} of the jar or directory that holds the class file. */
    @SuppressWarnings("deprecation") // a URL made from a URI would lose the class loader's own handler
    private static @Nullable String property(Library library, @Nullable URL classFile, String file, String key) {
        if (classFile == null) {
            return null;
        }
        // A relative URL keeps the handler of a nested jar, and is also right after a build has relocated the classes.
        String root = "../".repeat(library.classFile().split("/", -1).length - 1);
        try {
            URL metadata = new URL(classFile, root + "META-INF/" + file);
            URLConnection connection = metadata.openConnection();
            connection.setUseCaches(false); // a cached jar would stay open after the application is undeployed
            try (InputStream in = connection.getInputStream()) {
                Properties properties = new Properties();
                properties.load(in);
                return properties.getProperty(key);
            }
        } catch (IOException | RuntimeException e) {
            return null; // no metadata, or a loader whose URLs cannot address it
        }
    }
}
